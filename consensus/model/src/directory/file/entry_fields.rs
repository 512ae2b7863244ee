//! Each kind of record with the keys that a directory file gives it: the reverse of `read`.

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::entry::EntryFields;
use crate::directory::calendar::Calendar;
use crate::directory::dial_up::DialUp;
use crate::directory::duty::DutySchedule;
use crate::directory::escalation::{AlarmInput, EscalationPolicy};
use crate::directory::fax_number::FaxNumber;
use crate::directory::menu::Menu;
use crate::directory::person_details::PersonDetails;
use crate::directory::queue::CallQueue;
use crate::directory::record::Record;
use crate::directory::recording_policy::RecordingPolicy;
use crate::directory::resource::{Resource, SiteSettings};
use crate::directory::resource_body::{BODY_VERSION, ResourceBody};
use crate::directory::ring_group::RingGroup;
use crate::directory::station::Station;
use crate::directory::supervision::SupervisionRule;
use crate::directory::trunk::Trunk;
use crate::directory::{Kit, Radio, TalkGroup};
use crate::directory::{MessageTemplate, OrderPolicy, Recipient, ResponsePolicy};
use crate::directory::{Need, Person, Plan, Scope, Sound, Step, StepKind, Zone};

pub(super) fn record_fields(record: &Record) -> EntryFields {
    let mut fields = match record {
        Record::Site(site) => table(site),
        Record::Person(one) => person(one),
        Record::Extension(extension) => table(extension),
        Record::Zone(one) => zone(one),
        Record::Roster(roster) => table(roster),
        Record::Camera(camera) => table(camera),
        Record::Audio(audio) => table(audio),
        Record::Plan(one) => plan(one),
        Record::Resource(resource) => table(resource),
    };
    prune(&mut fields);
    if matches!(record, Record::Site(_)) {
        // A file must name them, also where there are none.
        fields.entry("nodes").or_insert(json!([]));
    }
    fields
}

/// `None`: this program does not know its kind, or cannot read it.
pub(super) fn body_fields(resource: &Resource) -> Option<EntryFields> {
    if resource.version != BODY_VERSION {
        return None;
    }
    let (id_key, mut fields) = match resource.name.kind() {
        SiteSettings::KIND => ("id", unusual::<SiteSettings>(resource)?),
        PersonDetails::KIND => ("id", details(unusual::<PersonDetails>(resource)?)),
        Trunk::KIND => ("number", unusual::<Trunk>(resource)?),
        RingGroup::KIND => ("number", unusual::<RingGroup>(resource)?),
        CallQueue::KIND => ("number", unusual::<CallQueue>(resource)?),
        Menu::KIND => ("number", renamed(unusual::<Menu>(resource)?, "steps", "step")),
        Calendar::KIND => ("id", renamed(unusual::<Calendar>(resource)?, "seasons", "season")),
        FaxNumber::KIND => ("number", unusual::<FaxNumber>(resource)?),
        Radio::KIND => ("number", unusual::<Radio>(resource)?),
        TalkGroup::KIND => ("number", unusual::<TalkGroup>(resource)?),
        Kit::KIND => ("site", unusual::<Kit>(resource)?),
        DialUp::KIND => ("speaker", unusual::<DialUp>(resource)?),
        DutySchedule::KIND => ("site", unusual::<DutySchedule>(resource)?),
        Station::KIND => ("id", unusual::<Station>(resource)?),
        EscalationPolicy::KIND => ("site", unusual::<EscalationPolicy>(resource)?),
        AlarmInput::KIND => ("id", unusual::<AlarmInput>(resource)?),
        ResponsePolicy::KIND => ("site", unusual::<ResponsePolicy>(resource)?),
        OrderPolicy::KIND => ("site", unusual::<OrderPolicy>(resource)?),
        Recipient::KIND => ("id", unusual::<Recipient>(resource)?),
        MessageTemplate::KIND => ("id", unusual::<MessageTemplate>(resource)?),
        RecordingPolicy::KIND => ("site", unusual::<RecordingPolicy>(resource)?),
        SupervisionRule::KIND => {
            let mut rule = table(&serde_json::from_str::<SupervisionRule>(&resource.body).ok()?);
            prune(&mut rule);
            ("id", rule)
        }
        _ => return None,
    };
    fields.insert(id_key.into(), resource.name.id().into());
    Some(fields)
}

fn table(thing: &impl Serialize) -> EntryFields {
    match serde_json::to_value(thing) {
        Ok(Value::Object(fields)) => fields,
        _ => EntryFields::new(),
    }
}

/// The keys of a body that differ from what is usual.
fn unusual<T: Default + Serialize + DeserializeOwned>(resource: &Resource) -> Option<EntryFields> {
    let usual = table(&T::default());
    let mut fields = table(&serde_json::from_str::<T>(&resource.body).ok()?);
    fields.retain(|key, value| !value.is_null() && usual.get(key) != Some(value));
    let tables = fields.values_mut().filter_map(Value::as_array_mut).flatten();
    tables.filter_map(Value::as_object_mut).for_each(prune);
    Some(fields)
}

/// Takes out what says nothing, at every depth.
fn prune(fields: &mut EntryFields) {
    fields.retain(|key, value| match value {
        Value::Null | Value::Bool(false) => false,
        Value::Number(number) => {
            !(["loss_ppm", "collect", "retry"].contains(&key.as_str())
                && number.as_u64() == Some(0))
        }
        Value::Array(items) => {
            items.iter_mut().filter_map(Value::as_object_mut).for_each(prune);
            !items.is_empty()
        }
        Value::Object(inner) => {
            prune(inner);
            !inner.is_empty()
        }
        Value::Bool(true) | Value::String(_) => true,
    });
}

fn renamed(mut fields: EntryFields, from: &str, to: &str) -> EntryFields {
    if let Some(value) = fields.remove(from) {
        fields.insert(to.into(), value);
    }
    fields
}

fn details(fields: EntryFields) -> EntryFields {
    let is_number = |key: &str| ["other_mobiles", "offices"].contains(&key);
    let (numbers, mut rest): (EntryFields, EntryFields) =
        fields.into_iter().partition(|(key, _)| is_number(key));
    if !numbers.is_empty() {
        rest.insert("contacts".into(), numbers.into());
    }
    rest
}

fn person(person: &Person) -> EntryFields {
    let roles = person.roles.iter().map(|held| match &held.sites {
        Scope::All => json!({ "role": held.role, "sites": "all" }),
        Scope::Sites(sites) => json!({ "role": held.role, "sites": sites }),
    });
    let mut fields = table(person);
    fields.insert("roles".into(), roles.collect());
    if person.rank == Person::best_rank(&person.roles) {
        fields.remove("rank");
    }
    fields
}

fn zone(zone: &Zone) -> EntryFields {
    let speakers = zone.speakers.iter().map(|speaker| {
        let mut fields = table(&speaker.profile);
        fields.extend(table(&json!({ "id": speaker.id, "extension": speaker.extension })));
        fields
    });
    let mut fields = table(zone);
    fields.insert("speakers".into(), speakers.collect());
    fields
}

fn plan(plan: &Plan) -> EntryFields {
    let Plan { id, name_zh, name_en, level, authority, two_person, steps, version: _ } = plan;
    let authority: Vec<_> = authority.iter().map(ToString::to_string).collect();
    let steps: Vec<_> = steps.iter().map(step).collect();
    table(&json!({
        "id": id, "name_zh": name_zh, "name_en": name_en, "level": level,
        "authority": authority, "two_person": two_person, "step": steps,
    }))
}

fn step(step: &Step) -> EntryFields {
    let mut fields = match &step.kind {
        StepKind::PaPlay(page) => table(page),
        StepKind::Delay { s } => table(&json!({ "s": s })),
        StepKind::Confirm(confirm) => table(confirm),
        StepKind::CallRoster(call) => {
            let mut fields = table(call);
            match call.need {
                Need::All => fields.remove("need"),
                Need::Count(count) => fields.insert("need".into(), count.into()),
            };
            fields
        }
        StepKind::Message(message) => table(message),
        StepKind::ConferenceOpen(conference) => table(conference),
        StepKind::VideoPull(pull) => table(pull),
        StepKind::GroupCall(call) => table(call),
        StepKind::PaLive(live) => table(
            &json!({ "zones": live.page.zones, "speaker": live.speaker, "wait_s": live.wait_s }),
        ),
    };
    fields.remove("sound");
    match step.kind.sound() {
        Some(Sound::Audio(audio)) => fields.insert("audio".into(), audio.as_str().into()),
        Some(Sound::Text(text)) => fields.insert("text".into(), text.as_str().into()),
        Some(Sound::Live) | None => None,
    };
    let Step { id, kind, group, island_ok } = step;
    let common = json!({ "id": id, "kind": kind.word(), "group": group, "island_ok": island_ok });
    fields.extend(table(&common));
    fields
}
