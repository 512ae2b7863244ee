//! Recordings, alarms, duty, messages and emergency mode as Prometheus sees them.

use prometheus::Registry;

use crate::media::{Counted, by_word, gauge};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RecordsReading {
    /// Parts that are being recorded now.
    pub recording: u64,
    pub recording_bytes: u64,
    /// By what became of them.
    pub parts: Vec<Counted>,
    /// Active alarms of this node's site.
    pub alarms_active: u64,
    pub alarms_unacknowledged: u64,
    /// Since the oldest of each was raised; shelved alarms are left out.
    pub alarm_active_age_s: u64,
    pub alarm_unacknowledged_age_s: u64,
    pub emergency_mode: bool,
    /// The site's earlier journals are being fetched.
    pub is_restoring: bool,
    pub duty_officers: u64,
    /// Roll calls of this site's duty room, by whether somebody answered.
    pub roll_calls: Vec<Counted>,
    /// Addressees for which this site holds a message.
    pub messages_waiting: u64,
    pub messages_oldest_waiting_s: u64,
    /// Outlets whose account is refused.
    pub message_outlets_blocked: u64,
    /// Addressees whom a message may have missed, by channel.
    pub messages_failed: Vec<Counted>,
    /// Addressees, by how it ended here.
    pub messages: Vec<Counted>,
}

pub(crate) fn records(registry: &Registry, reading: &RecordsReading) -> prometheus::Result<()> {
    gauge(registry, "weir_recording_active_parts", "Parts being recorded.", reading.recording)?;
    let help = "What recordings take of this node's disk.";
    gauge(registry, "weir_recording_bytes", help, reading.recording_bytes)?;
    let help = "Parts of recordings, by what became of them.";
    by_word(registry, "weir_recording_parts_total", help, "fate", &reading.parts)?;
    gauge(
        registry,
        "weir_alarms_active",
        "Alarms of the site that are not cleared.",
        reading.alarms_active,
    )?;
    let help = "Alarms of the site that nobody has acknowledged.";
    gauge(registry, "weir_alarms_unacknowledged", help, reading.alarms_unacknowledged)?;
    let help = "Age of the site's oldest alarm that is neither cleared nor shelved.";
    gauge(registry, "weir_alarms_oldest_active_seconds", help, reading.alarm_active_age_s)?;
    let help = "Age of the site's oldest alarm that is neither acknowledged nor shelved.";
    let age_s = reading.alarm_unacknowledged_age_s;
    gauge(registry, "weir_alarms_oldest_unacknowledged_seconds", help, age_s)?;
    let help = "Officers of the site's current shift.";
    gauge(registry, "weir_duty_officers", help, reading.duty_officers)?;
    let help = "Roll calls of the site's duty room.";
    by_word(registry, "weir_roll_calls_total", help, "result", &reading.roll_calls)?;
    let help = "Addressees for whom this site has yet to send a message or hand it on.";
    gauge(registry, "weir_messages_waiting", help, reading.messages_waiting)?;
    let help = "Age of the oldest message that waits at this site.";
    let oldest_s = reading.messages_oldest_waiting_s;
    gauge(registry, "weir_messages_oldest_waiting_seconds", help, oldest_s)?;
    let help = "Outlets for SMS or mail that take nothing until a person sees to their account.";
    gauge(registry, "weir_message_outlets_blocked", help, reading.message_outlets_blocked)?;
    let help = "Addressees for whom a message failed, expired, is unknown or was not delivered.";
    by_word(registry, "weir_messages_failed_total", help, "channel", &reading.messages_failed)?;
    let help = "Addressees of messages, by how sending ended at this node.";
    by_word(registry, "weir_messages_total", help, "outcome", &reading.messages)?;
    let help = "1 while a new node fetches the earlier journals of its site.";
    gauge(registry, "weir_site_restoring", help, reading.is_restoring.into())?;
    let help = "1 while the site is in emergency mode.";
    gauge(registry, "weir_emergency_mode", help, reading.emergency_mode.into())
}
