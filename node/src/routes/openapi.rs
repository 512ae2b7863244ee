//! Makes the API's description (OpenAPI 3.1) from the routes. The program serves the committed
//! result, so only tests compile this.

use serde_json::{Value, json};
use weir_http::problem::Problem;
use weir_http::rights::Access;
use weir_http::route::Route;
use weir_http::route::operation::{Operation, RouteRemark};
use weir_http::route::signature::{AnswerBody, Header, RequestPart};
use weir_model::both;

use super::schemas::{Schemas, without_null};
use crate::features::RouteVisitor;

const JSON: &str = "application/json";
const ABOUT: &str = both!(
    "浏览器接口：谁登录，就以谁的名义。错误均为 RFC 9457。",
    "The browsers' API: every request is on behalf of who is signed in. Errors are RFC 9457 \
     problems; the header Weir-Language (zh or en) asks for them in one language."
);
/// Each operation and each schema gets one line of the file.
const UNFOLDED_DEPTH: usize = 3;

#[derive(Default)]
pub(super) struct Description {
    paths: Value,
    schemas: Schemas,
}

impl RouteVisitor for Description {
    fn visit<S: Send + Sync + 'static>(&mut self, routes: Vec<Route<S>>) {
        for route in routes {
            let Some((access, _)) = &route.https else { continue };
            let is_public = matches!(access, Access::Public);
            self.paths[route.path][route.method.0] =
                self.operation(route.path, &route.operation, is_public);
            if !is_public && route.token_area().is_none() {
                self.paths[route.path][route.method.0]["security"] = json!([{ "session": [] }]);
            }
        }
    }
}

impl Description {
    fn operation(&mut self, path: &str, operation: &Operation, is_public: bool) -> Value {
        let mut described = json!({ "responses": { "default": problem() } });
        if is_public {
            described["security"] = json!([]);
        }
        let mut parameters = Vec::new();
        for part in operation.reads {
            match *part {
                RequestPart::Nothing | RequestPart::Session => {}
                RequestPart::Path(make) => {
                    parameters.extend(path_parameters(path, &self.schemas.request(make)));
                }
                RequestPart::Query(make) => {
                    parameters.extend(query_parameters(&self.schemas.request(make)));
                }
                RequestPart::Json(make) => {
                    let content = json!({ JSON: { "schema": self.schemas.request(make) } });
                    described["requestBody"] = json!({ "required": true, "content": content });
                }
                RequestPart::Raw => {
                    let content = raw(&["application/octet-stream"]);
                    described["requestBody"] = json!({ "required": true, "content": content });
                }
            }
        }
        for (status, body) in &operation.answers {
            described["responses"][status.to_string()] = self.answer(*body);
        }
        for remark in &operation.remarks {
            add_remark(&mut described, &mut parameters, *remark);
        }
        if !parameters.is_empty() {
            described["parameters"] = parameters.into();
        }
        described
    }

    fn answer(&mut self, body: AnswerBody) -> Value {
        let content = match body {
            AnswerBody::Raw([]) => return json!({ "description": "done" }),
            AnswerBody::Raw(media_types) => raw(media_types),
            AnswerBody::Json(make) => json!({ JSON: { "schema": self.schemas.answer(make) } }),
            AnswerBody::Events(make) => json!({ "text/event-stream": {
                "schema": { "type": "string" },
                "x-events": self.schemas.answer(make),
            } }),
        };
        json!({ "description": "OK", "content": content })
    }

    pub(super) fn into_text(mut self) -> String {
        let schema = self.schemas.answer(|generator| generator.subschema_for::<Problem>());
        let problem = json!({
            "description": "refused or failed; says what to do next",
            "headers": { "Retry-After": { "schema": { "type": "integer" } } },
            "content": { "application/problem+json": { "schema": schema } },
        });
        let session = json!({ "type": "apiKey", "in": "cookie", "name": "weir-session" });
        let token = json!({ "type": "http", "scheme": "bearer" });
        let mut document = json!({
            "openapi": "3.1.0",
            "info": { "title": "Weir 堰", "version": "1", "description": ABOUT },
            "security": [{ "session": [] }, { "token": [] }],
            "paths": self.paths,
            "components": {
                "securitySchemes": { "session": session, "token": token },
                "responses": { "Problem": problem },
            },
        });
        self.schemas.add_to(&mut document);
        unfolded(&document, 0) + "\n"
    }
}

fn problem() -> Value {
    json!({ "$ref": "#/components/responses/Problem" })
}

fn raw(media_types: &[&str]) -> Value {
    let schema = |media_type| match media_type {
        JSON => json!({ "type": "object" }),
        _ => json!({ "type": "string", "contentMediaType": media_type }),
    };
    media_types.iter().map(|one| (*one, json!({ "schema": schema(*one) }))).collect()
}

fn path_parameters(path: &str, schema: &Value) -> Vec<Value> {
    let names = path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    let schemas = schema["prefixItems"].as_array().cloned().unwrap_or_else(|| vec![schema.clone()]);
    assert_eq!(names.clone().count(), schemas.len(), "the handler of {path} reads another path");
    let pairs = names.zip(schemas);
    pairs
        .map(|(name, one)| json!({ "name": name, "in": "path", "required": true, "schema": one }))
        .collect()
}

fn query_parameters(query: &Value) -> Vec<Value> {
    let parameter = |(name, schema): (&String, &Value)| {
        let mut required = query["required"].as_array().into_iter().flatten();
        let required = required.any(|one| one == name);
        let mut parameter = json!({ "name": name, "in": "query", "required": required });
        let mut schema = schema.clone();
        if let Some(meaning) = schema.as_object_mut().and_then(|all| all.remove("description")) {
            parameter["description"] = meaning;
        }
        parameter["schema"] = without_null(schema);
        parameter
    };
    query["properties"].as_object().into_iter().flatten().map(parameter).collect()
}

fn add_remark(operation: &mut Value, parameters: &mut Vec<Value>, remark: RouteRemark) {
    let header =
        |one: Header| json!({ "description": one.meaning, "schema": { "type": one.kind } });
    match remark {
        RouteRemark::Summary { zh, en } => operation["summary"] = [zh, en].join(" / ").into(),
        RouteRemark::Details(text) => operation["description"] = text.into(),
        RouteRemark::Parameter { name, meaning } => {
            let named = parameters.iter_mut().find(|one| one["name"] == name);
            named.expect("a route explains a parameter that it lacks")["description"] =
                meaning.into();
        }
        RouteRemark::RawBody { media_type, meaning } => {
            operation["requestBody"]["content"] = raw(&[media_type]);
            operation["requestBody"]["description"] = meaning.into();
        }
        RouteRemark::Status { status, meaning } => {
            let answer = &mut operation["responses"][status.to_string()];
            if status >= 400 {
                *answer = problem();
            }
            answer["description"] = meaning.into();
        }
        RouteRemark::RequestHeader(one) => {
            let mut parameter = header(one);
            parameter["name"] = one.name.into();
            parameter["in"] = "header".into();
            parameters.push(parameter);
        }
        RouteRemark::AnswerHeader(one) => {
            let answers = operation["responses"].as_object_mut().into_iter().flatten();
            for (_, answer) in answers.filter(|(status, _)| status.starts_with('2')) {
                answer["headers"][one.name] = header(one);
            }
        }
    }
}

fn unfolded(value: &Value, depth: usize) -> String {
    let Some(members) = value.as_object().filter(|_| depth < UNFOLDED_DEPTH) else {
        return value.to_string();
    };
    let indent = "  ".repeat(depth);
    let line = |(key, inner)| format!("{indent}  {}: {}", json!(key), unfolded(inner, depth + 1));
    format!("{{\n{}\n{indent}}}", members.iter().map(line).collect::<Vec<_>>().join(",\n"))
}
