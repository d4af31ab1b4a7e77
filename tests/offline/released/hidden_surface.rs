//! Every public item is a promise, so the hidden modules get no new ones. Items are compared without their paths, and
//! may move.

use std::fs;
use std::path::Path;

use syn::{Fields, ImplItem, Item, TraitItem, Type, Visibility};

use crate::arrows::files;

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}

/// The name of a struct or a variant, and those of its public fields.
fn with_fields(name: &str, fields: &Fields, is_variant: bool) -> Vec<String> {
    let public = fields.iter().enumerate().filter(|(_, field)| is_variant || is_public(&field.vis));
    let fields = public.map(|(index, field)| field.ident.as_ref().map_or(index.to_string(), ToString::to_string));
    fields.map(|field| format!("{name}.{field}")).chain([name.to_owned()]).collect()
}

/// What an item declares as `pub`. The lint `unreachable_pub` makes sure that other crates can reach it.
fn public_names(item: &Item) -> Vec<String> {
    match item {
        Item::Const(it) if is_public(&it.vis) => vec![it.ident.to_string()],
        Item::Static(it) if is_public(&it.vis) => vec![it.ident.to_string()],
        Item::Type(it) if is_public(&it.vis) => vec![it.ident.to_string()],
        Item::Fn(it) if is_public(&it.vis) => vec![it.sig.ident.to_string()],
        Item::Struct(it) if is_public(&it.vis) => with_fields(&it.ident.to_string(), &it.fields, false),
        Item::Enum(it) if is_public(&it.vis) => {
            let names = it.variants.iter().map(|variant| (format!("{}::{}", it.ident, variant.ident), &variant.fields));
            names.flat_map(|(name, fields)| with_fields(&name, fields, true)).collect()
        }
        Item::Trait(it) if is_public(&it.vis) => {
            let methods = it.items.iter().filter_map(|item| match item {
                TraitItem::Fn(method) => Some(format!("{}::{}", it.ident, method.sig.ident)),
                _ => None,
            });
            methods.chain([it.ident.to_string()]).collect()
        }
        Item::Impl(it) => {
            let Type::Path(owner) = &*it.self_ty else { return Vec::new() };
            let members = it.items.iter().filter_map(|item| match item {
                ImplItem::Fn(it) if is_public(&it.vis) => Some(&it.sig.ident),
                ImplItem::Const(it) if is_public(&it.vis) => Some(&it.ident),
                _ => None,
            });
            members.map(|name| format!("{}::{name}", owner.path.segments.last().unwrap().ident)).collect()
        }
        Item::Mod(it) => {
            let items = it.content.iter().flat_map(|(_, items)| items).flat_map(public_names);
            items.chain(is_public(&it.vis).then(|| format!("mod {}", it.ident))).collect()
        }
        _ => Vec::new(),
    }
}

#[test]
fn the_hidden_modules_have_no_new_public_item() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = files(&src);
    files.retain(|file| !["assign", "metadata"].iter().any(|documented| file.starts_with(src.join(documented))));
    let items = files.iter().flat_map(|file| syn::parse_file(&fs::read_to_string(file).unwrap()).unwrap().items);
    let mut names: Vec<String> = items.flat_map(|item| public_names(&item)).collect();
    assert!(names.iter().any(|name| name == "GroupView.judgement"));
    names.sort();
    for released in super::read("7b0f94a.hidden.txt").lines() {
        if let Ok(index) = names.binary_search_by(|name| name.as_str().cmp(released)) {
            names.remove(index);
        }
    }
    assert!(names.is_empty(), "make these pub(crate), or keep them in a private type:\n{}\n", names.join("\n"));
}
