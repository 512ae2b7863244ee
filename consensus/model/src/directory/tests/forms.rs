//! What the tables of fields give to forms and to messages.

use serde_json::{Value, json};

use crate::directory::{Directory, EntryEdit, EntryKey, EntryProblem, StepKind, schema};

fn problems(section: &str, fields: &Value) -> Vec<EntryProblem> {
    let (key, after) = (EntryKey::new(section, "1"), fields.as_object().cloned());
    Directory::default().draft(&[EntryEdit { key, before: None, after }]).problems
}

fn check_form(all: &Value, form: &Value) {
    for section in form["x-ref"].as_array().into_iter().flatten() {
        assert!(all.get(section.as_str().unwrap()).is_some(), "there is no section {section}");
    }
    for (key, field) in form["properties"].as_object().into_iter().flatten() {
        assert!(field["title"].is_string() && field["x-title-zh"].is_string(), "{key}: no label");
        check_form(all, field);
    }
    if let Some(values) = form.get("items").or(form.get("additionalProperties")) {
        check_form(all, values);
    }
}

#[test]
fn forms_label_every_key_and_name_only_sections_and_columns_that_exist() {
    let all = json!(schema());
    for form in all.as_object().unwrap().values() {
        check_form(&all, form);
        for column in form["x-columns"].as_array().unwrap() {
            let path = column.as_str().unwrap().split('.');
            assert!(
                path.fold(form, |table, key| &table["properties"][key]).is_object(),
                "{column}"
            );
        }
    }
}

#[test]
fn a_form_names_what_is_required_and_the_default_that_reading_uses() {
    let fax = &json!(schema())["fax"];
    assert_eq!(fax["x-id"], "number");
    assert_eq!(fax["required"], json!(["number", "site"]));
    assert_eq!(fax["properties"]["t38"]["default"], true);
}

#[test]
fn the_first_form_is_for_people_and_asks_for_the_name_first() {
    let text = serde_json::to_string(&schema()).unwrap();
    assert!(text.starts_with(r#"{"person":"#));
    assert!(text.split_once(r#""properties":"#).unwrap().1.starts_with(r#"{"name":"#));
}

#[test]
fn the_form_of_a_step_offers_every_kind_and_says_which_have_a_key() {
    let step = &json!(schema())["plan"]["properties"]["step"]["items"]["properties"];
    let offered = step["kind"]["enum"].as_array().unwrap();
    assert!(StepKind::KNOWN.iter().all(|kind| offered.contains(&json!(kind))));
    assert_eq!(step["zones"]["x-kinds"], json!(["pa.play", "pa.live"]));
}

#[test]
fn an_unknown_key_is_answered_with_the_keys_of_its_table() {
    let found = problems("fax", &json!({ "number": "1", "site": "HQ", "wavelength": 1 }));
    let known = "remove it, or use one of: number, site, name, station_id, t38, abroad";
    assert_eq!(found[0].fault.remedy_en, known);
}

#[test]
fn a_malformed_list_of_steps_is_reported_first_and_once() {
    let found = problems("menu", &json!({ "number": "1", "step": [{ "say": 1 }, 2] }));
    let paths: Vec<_> = found.iter().map(|problem| problem.path.as_str()).collect();
    assert_eq!(paths, ["step.1", "site", "step.0.say"]);
}
