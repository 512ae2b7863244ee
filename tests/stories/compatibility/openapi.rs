//! Judge of two OpenAPI documents. A client written against the old one finds every route and
//! method, may send what it sent, and is told what it was told.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use serde_json::{Value, json};

use super::{LEVEL_1, LEVEL_2, Release, nothing_lost};

/// Schemas within schemas; a deeper one would lead back to itself.
const DEPTH: usize = 16;

/// Which way a value goes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Way {
    Sent,
    Told,
}

/// A document, to look up what `$ref` names.
struct Side<'a>(&'a Value);

impl<'a> Side<'a> {
    fn resolve(&self, mut value: &'a Value) -> &'a Value {
        for _ in 0..DEPTH {
            let Some(name) = value["$ref"].as_str() else { break };
            value = self.0.pointer(name.trim_start_matches('#')).unwrap_or(&Value::Null);
        }
        value
    }

    /// A schema's properties and the names of the required ones, including those from `allOf`.
    fn properties(&self, schema: &'a Value) -> (BTreeMap<&'a str, &'a Value>, BTreeSet<&'a str>) {
        let schema = self.resolve(schema);
        let own = schema["properties"].as_object().into_iter().flatten();
        let mut properties: BTreeMap<_, _> = own.map(|(name, one)| (name.as_str(), one)).collect();
        let mut required: BTreeSet<_> = words(&schema["required"]).collect();
        for part in schema["allOf"].as_array().into_iter().flatten() {
            let (more, needed) = self.properties(part);
            properties.extend(more);
            required.extend(needed);
        }
        (properties, required)
    }

    /// What a value can be that fits any of `schemas`, however the document spells that.
    fn outline(&self, schemas: &[&'a Value]) -> Outline<'a> {
        let (mut outline, mut open) = (Outline::default(), schemas.to_vec());
        while let Some(schema) = open.pop().map(|one| self.resolve(one)) {
            if let Some(choices) = schema["oneOf"].as_array().or(schema["anyOf"].as_array()) {
                open.extend(choices);
                continue;
            }
            let listed: Vec<_> = words(&schema["enum"]).chain(schema["const"].as_str()).collect();
            let mut types: Vec<_> = words(&schema["type"]).collect();
            if types.is_empty() {
                types.push(if listed.is_empty() { ANY } else { "string" });
                types.extend(list(&schema["enum"]).contains(&Value::Null).then_some("null"));
            }
            if listed.is_empty() && (types.contains(&"string") || types.contains(&ANY)) {
                outline.words.insert(ANY);
            }
            if types.contains(&"object") || types.contains(&ANY) {
                let (properties, required) = self.properties(schema);
                for (name, one) in properties {
                    outline.properties.entry(name).or_default().push(one);
                }
                let so_far = outline.required.get_or_insert_with(|| required.clone());
                so_far.retain(|name| required.contains(name));
            }
            let inner = [&schema["items"], &schema["additionalProperties"]];
            outline.items.extend(inner.into_iter().filter(|one| one.is_object()));
            outline.items.extend(list(&schema["prefixItems"]));
            outline.is_constant |= schema["const"].is_string();
            outline.words.extend(listed);
            outline.types.extend(types);
        }
        if schemas.is_empty() {
            outline.types.insert(ANY);
        }
        outline
    }

    fn parameters(&self, path: &'a Value, method: &str) -> Vec<&'a Value> {
        let both = [&path["parameters"], &path[method]["parameters"]];
        let all = both.into_iter().filter_map(Value::as_array).flatten();
        all.map(|one| self.resolve(one)).collect()
    }
}

/// Stands for every type, or for every word.
const ANY: &str = "*";

#[derive(Default)]
struct Outline<'a> {
    types: BTreeSet<&'a str>,
    words: BTreeSet<&'a str>,
    is_constant: bool,
    properties: BTreeMap<&'a str, Vec<&'a Value>>,
    /// What each of the objects requires.
    required: Option<BTreeSet<&'a str>>,
    items: Vec<&'a Value>,
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn quoted(words: &BTreeSet<&str>) -> String {
    format!("{:?}", Vec::from_iter(words.iter().copied()).join(" "))
}

/// A word or a list of them.
fn words(value: &Value) -> impl Iterator<Item = &str> {
    let list = value.as_array().into_iter().flatten().filter_map(Value::as_str);
    list.chain(value.as_str())
}

struct Judge<'a> {
    old: Side<'a>,
    new: Side<'a>,
    lost: Vec<String>,
}

/// What `release` promised and `new` does not, except where the release misdescribed itself.
pub(super) fn lost_since(release: Release, new: &Value) -> Result<Vec<String>> {
    let mut lost = lost(&serde_json::from_str(&release.text("openapi.json")?)?, new);
    let misdescribed = release.text("../misdescribed.txt")?;
    lost.retain(|one| !misdescribed.lines().any(|line| line == one));
    Ok(lost)
}

/// What the old document promised and the new one does not.
fn lost(old: &Value, new: &Value) -> Vec<String> {
    let mut judge = Judge { old: Side(old), new: Side(new), lost: Vec::new() };
    for (path, methods) in old["paths"].as_object().into_iter().flatten() {
        for method in methods.as_object().into_iter().flatten().map(|(method, _)| method) {
            if method != "parameters" {
                judge.route(methods, &new["paths"][path], method, &format!("{method} {path}"));
            }
        }
    }
    judge.lost
}

impl<'a> Judge<'a> {
    fn route(&mut self, old: &'a Value, new: &'a Value, method: &str, at: &str) {
        if new[method].is_null() {
            return self.lost.push(format!("{at} is gone"));
        }
        let before = self.old.parameters(old, method);
        let now = self.new.parameters(new, method);
        let same =
            |one: &Value, other: &Value| one["name"] == other["name"] && one["in"] == other["in"];
        for old in &before {
            match now.iter().find(|new| same(old, new)) {
                None => self.lost.push(format!("{at}: parameter {} is gone", old["name"])),
                Some(new) => {
                    let at = format!("{at} {}", old["name"]);
                    self.schema(&[&old["schema"]], &[&new["schema"]], Way::Sent, &at, DEPTH);
                }
            }
        }
        for new in now.iter().filter(|new| new["required"] == true) {
            if !before.iter().any(|old| same(old, new) && old["required"] == true) {
                self.lost.push(format!("{at}: parameter {} must be given", new["name"]));
            }
        }
        let (old, new) = (&old[method], &new[method]);
        self.content(&old["requestBody"], &new["requestBody"], Way::Sent, at);
        for (status, old) in old["responses"].as_object().into_iter().flatten() {
            match &new["responses"][status] {
                Value::Null => self.lost.push(format!("{at} answers {status} no more")),
                new => self.content(old, new, Way::Told, &format!("{at} {status}")),
            }
        }
    }

    /// The body of a request or of an answer.
    fn content(&mut self, old: &'a Value, new: &'a Value, way: Way, at: &str) {
        let (old, new) = (self.old.resolve(old), self.new.resolve(new));
        if way == Way::Sent && new["required"] == true && old["required"] != true {
            self.lost.push(format!("{at}: a body must be sent"));
        }
        for (kind, old) in old["content"].as_object().into_iter().flatten() {
            match &new["content"][kind] {
                Value::Null => self.lost.push(format!("{at}: {kind} is gone")),
                new => self.schema(&[&old["schema"]], &[&new["schema"]], way, at, DEPTH),
            }
        }
    }

    fn schema(&mut self, old: &[&'a Value], new: &[&'a Value], way: Way, at: &str, depth: usize) {
        let (old, new) = (self.old.outline(old), self.new.outline(new));
        let Some(depth) = depth.checked_sub(1) else { return };
        // What is taken may grow; what is told may be narrower, and choose among more words.
        let (given, taken) = if way == Way::Sent { (&old, &new) } else { (&new, &old) };
        let takes = |kind: &str| taken.types.contains(kind);
        let fits = |kind: &&str| takes(ANY) || takes(kind) || *kind == "integer" && takes("number");
        let has_words = taken.words.contains(ANY) || given.words.is_subset(&taken.words);
        if !given.types.iter().all(fits) {
            self.lost.push(format!("{at}: {} became {}", quoted(&old.types), quoted(&new.types)));
        } else if (way == Way::Sent || old.is_constant) && !has_words {
            self.lost.push(format!("{at}: {} became {}", quoted(&old.words), quoted(&new.words)));
        }
        if !old.items.is_empty() {
            self.schema(&old.items, &new.items, way, &format!("{at}[]"), depth);
        }
        self.object(old, new, way, at, depth);
    }

    fn object(&mut self, old: Outline<'a>, new: Outline<'a>, way: Way, at: &str, depth: usize) {
        for (name, before) in &old.properties {
            let at = format!("{at}.{name}");
            match new.properties.get(name) {
                None => self.lost.push(format!("{at} is gone")),
                Some(now) => self.schema(before, now, way, &at, depth),
            }
        }
        let [needed_before, needed] = [old.required, new.required].map(Option::unwrap_or_default);
        let (strict, free, what) = match way {
            Way::Sent => (needed, needed_before, "must be sent"),
            Way::Told => (needed_before, needed, "may be missing"),
        };
        for name in strict.difference(&free) {
            self.lost.push(format!("{at}.{name} {what}"));
        }
    }
}

#[test]
fn the_committed_description_keeps_what_both_releases_promised() -> Result<()> {
    let new = serde_json::from_str(&LEVEL_1.text("../../../node/web/src/openapi.json")?)?;
    nothing_lost("the API", &[lost_since(LEVEL_1, &new)?, lost_since(LEVEL_2, &new)?].concat())
}

#[test]
fn a_promise_that_is_broken_is_seen() {
    let old = json!({
        "paths": { "/line": { "post": {
            "parameters": [{ "name": "as", "in": "query", "schema": { "type": "string" } }],
            "requestBody": { "content": { "json": { "schema": {
                "properties": { "mode": { "enum": ["real", "drill"] } },
            } } } },
            "responses": { "200": { "content": { "json": { "schema": { "$ref": "#/line" } } } } },
        } } },
        "line": { "properties": { "at": { "type": "integer" } }, "required": ["at"] },
    });
    assert_eq!(lost(&old, &old), [""; 0]);
    let post = "/paths/~1line/post";
    for (at, key, planted, seen) in [
        ("/paths", "/line", json!({}), "post /line is gone"),
        (post, "parameters", json!([]), "parameter \"as\" is gone"),
        (&format!("{post}/parameters/0"), "required", json!(true), "must be given"),
        (&format!("{post}/requestBody"), "required", json!(true), "a body must be sent"),
        (
            &format!("{post}/requestBody/content/json/schema"),
            "required",
            json!(["mode"]),
            "must be sent",
        ),
        (
            &format!("{post}/requestBody/content/json/schema/properties/mode"),
            "enum",
            json!(["real"]),
            "became",
        ),
        (&format!("{post}/responses"), "200", json!(null), "answers 200 no more"),
        ("/line", "properties", json!({}), "200.at is gone"),
        (
            "/line/properties/at",
            "anyOf",
            json!([{ "type": "integer" }, { "type": "null" }]),
            "became \"integer null\"",
        ),
        ("/line", "required", json!([]), "200.at may be missing"),
        ("/line/properties/at", "type", json!("string"), "\"integer\" became \"string\""),
    ] {
        let mut new = old.clone();
        new.pointer_mut(at).expect("it is there")[key] = planted;
        let lost = lost(&old, &new);
        assert!(lost.len() == 1 && lost[0].contains(seen), "{at}: {lost:?}");
    }
}
