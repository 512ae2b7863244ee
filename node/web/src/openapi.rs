//! The description of the API (OpenAPI 3.1). It is kept by hand, and never says
//! more or less than the table of routes: a path that is not served is left out
//! of what is published, one that is not described is named all the same.

use std::collections::BTreeMap;

use axum::body::Bytes;
use serde_json::{Map, Value, json};

const KEPT: &str = include_str!("openapi.json");
const SELF: &str = "/api/v1/openapi.json";
const PARAMETERS: &str = "parameters";

/// `routes` are paths with a method each, in small letters.
///
/// # Errors
/// When the kept description is no JSON object.
pub(crate) fn document(
    routes: impl Iterator<Item = (&'static str, &'static str)>,
) -> serde_json::Result<Bytes> {
    let mut document: Map<String, Value> = serde_json::from_str(KEPT)?;
    let mut described = match document.remove("paths") {
        Some(Value::Object(paths)) => paths,
        _ => Map::new(),
    };
    let mut paths: BTreeMap<&str, Map<String, Value>> = BTreeMap::new();
    for (path, method) in routes {
        let known = described.get_mut(path).and_then(Value::as_object_mut);
        let methods = paths.entry(path).or_default();
        // What holds for all methods of the path.
        let common = known.as_ref().and_then(|known| known.get(PARAMETERS)).cloned();
        methods.extend(common.map(|common| (PARAMETERS.to_owned(), common)));
        let known = known.and_then(|known| known.remove(method)).unwrap_or_else(|| {
            tracing::warn!(path, method, "openapi.json does not describe this");
            json!({"responses": {"default": {"description": "not described"}}})
        });
        methods.insert(method.to_owned(), known);
    }
    let own = described.remove(SELF);
    for (path, rest) in &described {
        let methods = rest.as_object().into_iter().flat_map(Map::keys);
        for method in methods.filter(|method| *method != PARAMETERS) {
            tracing::warn!(path, method, "openapi.json describes what is not served");
        }
    }
    let mut published: Map<String, Value> = Map::new();
    published.extend(paths.into_iter().map(|(path, all)| (path.to_owned(), Value::Object(all))));
    published.extend(own.map(|own| (SELF.to_owned(), own)));
    document.insert("paths".into(), Value::Object(published));
    serde_json::to_vec(&document).map(Bytes::from)
}
