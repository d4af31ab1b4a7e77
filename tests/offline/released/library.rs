//! Reads the documented items of `assign` and `metadata` from their source, with the types in their signatures.

use std::fs;
use std::path::Path;

use quote::ToTokens;
use syn::{Attribute, Fields, FnArg, ImplItem, Item, ItemImpl, ReceiverKind, Signature, Type, UseTree, Visibility};

use super::interface::Interface;

pub(super) fn add_items(interface: &mut Interface) {
    for wing in ["assign", "metadata"] {
        let mut reader = Reader { interface, wing, impls: Vec::new() };
        reader.read_module(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(wing), wing);
        for block in std::mem::take(&mut reader.impls) {
            reader.read_impl(&block);
        }
    }
}

/// The signatures name these two types of a hidden module, so a caller needs them at these paths.
#[test]
fn the_types_in_signatures_keep_their_paths() {
    use lagtop::model::{GroupKind, Name};
    let member = lagtop::assign::MemberInput { id: Name::new("a"), ..Default::default() };
    assert_eq!(member.id.raw(), "a");
    assert_eq!(lagtop::metadata::has_hash(&GroupKind::Classic), Some(false));
}

struct Reader<'a> {
    interface: &'a mut Interface,
    wing: &'a str,
    /// They are read last, when it is known which types are public.
    impls: Vec<ItemImpl>,
}

impl Reader<'_> {
    /// `module` is the nearest public module. The lint `unreachable_pub` ensures that what is `pub` is exported.
    fn read_module(&mut self, stem: &Path, module: &str) {
        let source = fs::read_to_string(stem.with_extension("rs")).or_else(|_| fs::read_to_string(stem.join("mod.rs")));
        let subject = format!("rust mod {module}");
        for item in syn::parse_file(&source.unwrap()).unwrap().items {
            let name = match item {
                Item::Mod(child) if child.content.is_none() => {
                    let is_public = is_documented(&child.vis, &child.attrs);
                    let nearest = if is_public { format!("{module}::{}", child.ident) } else { module.to_owned() };
                    self.read_module(&stem.join(child.ident.to_string()), &nearest);
                    continue;
                }
                Item::Impl(block) => {
                    self.impls.push(block);
                    continue;
                }
                Item::Use(export) if is_documented(&export.vis, &export.attrs) => {
                    for name in exported_names(&export.tree) {
                        self.interface.add(&subject, &name);
                    }
                    continue;
                }
                Item::Fn(function) if is_documented(&function.vis, &function.attrs) => signature(&function.sig),
                Item::Const(value) if is_documented(&value.vis, &value.attrs) => typed(&value.ident, &value.ty),
                Item::Type(alias) if is_documented(&alias.vis, &alias.attrs) => typed(&alias.ident, &alias.ty),
                Item::Struct(record) if is_documented(&record.vis, &record.attrs) => {
                    let fields = record.fields.iter().filter(|field| is_documented(&field.vis, &field.attrs));
                    self.add_type(&record.ident, &record.attrs, fields.map(field_text));
                    record.ident.to_string()
                }
                Item::Enum(choice) if is_documented(&choice.vis, &choice.attrs) => {
                    let variants = choice.variants.iter().map(|variant| variant_text(&variant.ident, &variant.fields));
                    self.add_type(&choice.ident, &choice.attrs, variants);
                    choice.ident.to_string()
                }
                _ => continue,
            };
            self.interface.add(&subject, &name);
        }
    }

    fn type_subject(&self, name: &syn::Ident) -> String {
        format!("rust type {} {name}", self.wing)
    }

    fn add_type(&mut self, name: &syn::Ident, attributes: &[Attribute], members: impl Iterator<Item = String>) {
        let subject = self.type_subject(name);
        members.for_each(|member| self.interface.add(&subject, &member));
        for derive in attributes.iter().filter(|attribute| attribute.path().is_ident("derive")) {
            let add_trait = |derived: syn::meta::ParseNestedMeta<'_>| {
                self.interface.add(&subject, &trait_text(&derived.path));
                Ok(())
            };
            derive.parse_nested_meta(add_trait).unwrap();
        }
    }

    fn read_impl(&mut self, block: &ItemImpl) {
        let Type::Path(owner) = &*block.self_ty else { return };
        let subject = self.type_subject(&owner.path.segments.last().unwrap().ident);
        if let Some((implemented, _)) = &block.trait_
            && self.interface.has_subject(&subject)
        {
            self.interface.add(&subject, &trait_text(implemented));
        }
        for item in &block.items {
            let name = match item {
                ImplItem::Fn(method) if is_documented(&method.vis, &method.attrs) => signature(&method.sig),
                ImplItem::Const(value) if is_documented(&value.vis, &value.attrs) => typed(&value.ident, &value.ty),
                _ => continue,
            };
            self.interface.add(&subject, &name);
        }
    }
}

fn is_documented(visibility: &Visibility, attributes: &[Attribute]) -> bool {
    let is_hidden = attributes.iter().any(|attribute| text(&attribute.meta) == "doc (hidden)");
    matches!(visibility, Visibility::Public(_)) && !is_hidden
}

fn exported_names(tree: &UseTree) -> Vec<String> {
    match tree {
        UseTree::Path(path) => exported_names(&path.tree),
        UseTree::Group(group) => group.items.iter().flat_map(exported_names).collect(),
        UseTree::Rename(renamed) => vec![renamed.rename.to_string()],
        UseTree::Name(_) | UseTree::Glob(_) => vec![text(tree)],
    }
}

fn text(syntax: &impl ToTokens) -> String {
    syntax.to_token_stream().to_string()
}

fn typed(name: &syn::Ident, kind: &Type) -> String {
    format!("{name}:{}", text(kind))
}

fn trait_text(path: &syn::Path) -> String {
    format!("+{}", text(path.segments.last().unwrap()))
}

fn field_text(field: &syn::Field) -> String {
    field.ident.as_ref().map_or_else(|| text(&field.ty), |name| typed(name, &field.ty))
}

fn variant_text(name: &syn::Ident, fields: &Fields) -> String {
    let fields: Vec<String> = fields.iter().map(field_text).collect();
    if fields.is_empty() { name.to_string() } else { format!("{name}({})", fields.join(",")) }
}

/// The names of parameters are left out, because no caller depends on them.
fn signature(function: &Signature) -> String {
    let parameter_type = |parameter: &FnArg| match parameter {
        FnArg::Receiver(receiver) => match &receiver.kind {
            ReceiverKind::Reference(and, lifetime, mutable) => text(&quote::quote!(#and #lifetime #mutable Self)),
            ReceiverKind::Typed(_, owner) => text(owner),
            _ => "Self".to_owned(),
        },
        FnArg::Typed(parameter) => text(&parameter.ty),
    };
    let parameters: Vec<String> = function.inputs.iter().map(parameter_type).collect();
    format!("{}({}){}", function.ident, parameters.join(","), text(&function.output))
}
