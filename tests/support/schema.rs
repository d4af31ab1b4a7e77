//! Validates JSON against docs/schema.json.

use serde_json::{Value, json};

/// Forbids fields that the schema does not name. The published one allows them, for the sake of later versions.
fn close(schema: &mut Value) {
    match schema {
        Value::Array(schemas) => schemas.iter_mut().for_each(close),
        Value::Object(keywords) => {
            keywords.values_mut().for_each(close);
            let is_object =
                |kind: &Value| kind == "object" || kind.as_array().is_some_and(|it| it.contains(&json!("object")));
            if keywords.get("type").is_some_and(is_object) {
                keywords.insert("unevaluatedProperties".to_owned(), false.into());
            }
        }
        _ => {}
    }
}

/// What keeps one of the documents from matching this definition of the schema, if anything.
pub(crate) fn schema_error(definition: &str, documents: &[Value]) -> Option<String> {
    let mut schema: Value = serde_json::from_str(include_str!("../../docs/schema.json")).expect("JSON");
    schema["$ref"] = format!("#/$defs/{definition}").into();
    close(&mut schema);
    let (mut compiler, mut schemas) = (boon::Compiler::new(), boon::Schemas::new());
    compiler.enable_format_assertions();
    compiler.add_resource("urn:lagtop", schema).expect("a resource");
    let root = compiler.compile("urn:lagtop", &mut schemas).expect("a valid schema");
    documents.iter().find_map(|document| schemas.validate(document, root).err().map(|error| format!("{error:#}")))
}

#[track_caller]
pub(crate) fn assert_matches_schema(definition: &str, documents: &[Value]) {
    assert!(!documents.is_empty(), "no {definition} to validate");
    if let Some(error) = schema_error(definition, documents) {
        panic!("docs/schema.json, {definition}: {error}");
    }
}
