//! The schemas of the API's description. `schemars` describes what a type can be read from, in an
//! older dialect; here that becomes JSON Schema 2020-12, and for an answer what is really written.

use schemars::SchemaGenerator;
use schemars::r#gen::SchemaSettings;
use serde_json::{Map, Value, json};
use weir_http::route::signature::MakeSchema;

const COMPONENTS: &str = "#/components/schemas/";
/// Where a request refers to, until it is known which of its types answers have as well.
const REQUESTS: &str = "#/requests/";

#[derive(Clone, Copy, PartialEq)]
enum Direction {
    Request,
    Answer,
}

pub(super) struct Schemas {
    requests: SchemaGenerator,
    answers: SchemaGenerator,
}

impl Default for Schemas {
    fn default() -> Self {
        let generator = |path: &str| {
            SchemaSettings::draft2019_09().with(|all| all.definitions_path = path.into()).into()
        };
        Self { requests: generator(REQUESTS), answers: generator(COMPONENTS) }
    }
}

impl Schemas {
    pub(super) fn request(&mut self, make: MakeSchema) -> Value {
        converted(json!(make(&mut self.requests)), Direction::Request)
    }

    pub(super) fn answer(&mut self, make: MakeSchema) -> Value {
        converted(json!(make(&mut self.answers)), Direction::Answer)
    }

    /// Lists the named schemas. A struct that goes both ways is `NameInput` in requests.
    pub(super) fn add_to(self, document: &mut Value) {
        let (all, mut places) = (&mut document["components"]["schemas"], Map::new());
        for (name, schema) in self.answers.definitions() {
            all[name] = converted(json!(schema), Direction::Answer);
        }
        for (name, schema) in self.requests.definitions() {
            let schema = converted(json!(schema), Direction::Request);
            let differs = all.get(name).is_some_and(|answer| *answer != schema);
            let listed = if differs { format!("{name}Input") } else { name.clone() };
            places.insert(format!("{REQUESTS}{name}"), format!("{COMPONENTS}{listed}").into());
            all[listed] = schema;
        }
        redirect(document, &places);
    }
}

fn redirect(value: &mut Value, places: &Map<String, Value>) {
    match value {
        Value::Object(all) => all.values_mut().for_each(|one| redirect(one, places)),
        Value::Array(all) => all.iter_mut().for_each(|one| redirect(one, places)),
        _ => {
            if let Some(place) = value.as_str().and_then(|text| places.get(text)) {
                *value = place.clone();
            }
        }
    }
}

fn converted(mut schema: Value, direction: Direction) -> Value {
    if !schema.is_object() {
        return schema;
    }
    if direction == Direction::Answer {
        as_written(&mut schema);
    }
    for (keyword, value) in schema.as_object_mut().into_iter().flatten() {
        let convert = |inner: &mut Value| *inner = converted(inner.take(), direction);
        match (keyword.as_str(), value) {
            ("properties", Value::Object(all)) => all.values_mut().for_each(convert),
            ("items" | "oneOf" | "anyOf", Value::Array(all)) => all.iter_mut().for_each(convert),
            ("items" | "additionalProperties", inner) => convert(inner),
            ("description", Value::String(text)) => *text = text.replace("`None`", "`null`"),
            _ => {}
        }
    }
    if schema["items"].is_array() {
        schema["prefixItems"] = remove(&mut schema, "items");
    }
    bound_number(&mut schema);
    join_words(&mut schema);
    schema
}

fn remove(schema: &mut Value, keyword: &str) -> Value {
    schema.as_object_mut().and_then(|all| all.remove(keyword)).unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// A field that a reader could do without is written all the same, unless serde skips it. Such a
/// field has `#[schemars(default, with = "T")]`, and so neither `null` nor a default in its schema.
fn as_written(schema: &mut Value) {
    remove(schema, "default");
    let Some(fields) = schema["properties"].as_object() else { return };
    let written = fields.iter().filter(|(name, field)| {
        list(&schema["required"]).iter().any(|one| one == *name)
            || field.get("default").is_some()
            || without_null((*field).clone()) != **field
    });
    let written: Value = written.map(|(name, _)| name.as_str()).collect();
    schema["required"] = written;
    // A later version may answer with more fields.
    if schema["additionalProperties"] == false {
        remove(schema, "additionalProperties");
    }
}

/// The schema of `T` from that of `Option<T>`.
pub(super) fn without_null(mut schema: Value) -> Value {
    if let [inner, null] = list(&schema["anyOf"])
        && null["type"] == "null"
    {
        return inner.clone();
    }
    if let [kind, null] = list(&schema["type"])
        && null == "null"
    {
        schema["type"] = kind.clone();
        remove(&mut schema, "default");
    }
    schema
}

/// Says the width of an unsigned integer as a limit, since OpenAPI has no such formats.
fn bound_number(schema: &mut Value) {
    let Some(bits) = schema["format"].as_str().and_then(|one| one.strip_prefix("uint")) else {
        return;
    };
    if let Ok(bits @ ..=32) = bits.parse::<u32>()
        && schema["maximum"].is_null()
    {
        schema["maximum"] = ((1_u64 << bits) - 1).into();
    }
    remove(schema, "format");
}

/// An enum whose variants have comments comes as a choice of schemas; clients want one list.
fn join_words(schema: &mut Value) {
    let variants = list(&schema["oneOf"]).to_vec();
    if variants.is_empty() || !variants.iter().all(|one| one["enum"].is_array()) {
        return;
    }
    let comments = variants.iter().filter_map(|one| {
        Some(format!("- `{}`: {}", one["enum"][0].as_str()?, one["description"].as_str()?))
    });
    let own = schema["description"].as_str().map(str::to_owned);
    let lines: Vec<String> = own.into_iter().chain(comments).collect();
    let words: Vec<&Value> = variants.iter().flat_map(|one| list(&one["enum"])).collect();
    *schema = json!({ "type": "string", "enum": words, "description": lines.join("\n") });
}

#[test]
fn an_answer_promises_each_field_that_is_written_and_a_request_only_needs_some() {
    #[derive(Default, serde::Serialize, schemars::JsonSchema)]
    struct Depot {
        bags: u8,
        keeper: Option<String>,
        #[serde(default)]
        notes: Vec<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schemars(default, with = "String")]
        warning: Option<String>,
    }
    let (mut schemas, make) = (Schemas::default(), SchemaGenerator::subschema_for::<Depot>);
    let mut document = json!({ "sent": schemas.request(make), "told": schemas.answer(make) });
    schemas.add_to(&mut document);
    let named = |way: &str| document.pointer(&document[way]["$ref"].as_str().unwrap()[1..]);
    let written: Value = json!(Depot::default()).as_object().unwrap().keys().cloned().collect();
    assert_eq!(named("told").unwrap()["required"], written);
    assert_eq!(named("sent").unwrap()["required"], json!(["bags"]));
    assert_eq!(named("sent").unwrap()["properties"]["bags"]["maximum"], 255);
}
