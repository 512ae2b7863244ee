//! How recipients and message templates are written in a directory file.

use super::fields::{Fields, Reader};
use super::water::{names, words};
use crate::directory::resource_body::ResourceBody;
use crate::directory::{
    AlarmLevel, MessageChannel, MessageTemplate, MessageTopic, Recipient, Resource,
};
use crate::id::RosterId;

pub(super) fn recipient(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    let keys = ["id", "name", "channel", "address", "roster", "topics", "sites", "from_level"];
    read.only(fields, &keys);
    let id = read.name::<RosterId>(fields, "id", stand_in);
    let channel = read.word_or(fields, "channel", MessageChannel::Sms);
    let typed = read.maybe_text(fields, "address");
    let recipient = Recipient {
        name: read.text(fields, "name"),
        channel,
        address: typed.map(|typed| channel.address(&typed).unwrap_or(typed)),
        roster: read.maybe_name(fields, "roster"),
        topics: words(read, fields, "topics"),
        sites: names(read, fields, "sites"),
        from_level: read.word_or(fields, "from_level", AlarmLevel::Off),
    };
    recipient.resource(id?.as_str())
}

pub(super) fn template(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["id", "name", "text", "topic"]);
    let id = read.name::<RosterId>(fields, "id", stand_in);
    let template = MessageTemplate {
        name: read.text(fields, "name"),
        text: read.text(fields, "text"),
        topic: read.maybe(fields, "topic").map(|_| read.word(fields, "topic", MessageTopic::Alarm)),
    };
    template.resource(id?.as_str())
}
