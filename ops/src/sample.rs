//! A reading that gives every metric a series. A scrape leaves out metrics that have none, so the
//! manual's list of metrics and the test of the alerts are made from this one.

use crate::api_tokens::ApiTokenMetrics;
use crate::backup::BackupCondition;
use crate::condition::ConditionReading;
use crate::fax::FaxMetrics;
use crate::media::{
    CarrierReading, ConsolesReading, Counted, IntersiteReading, MediaReading, VideoReading,
};
use crate::metrics::{PeerReading, Reading};
use crate::queues::{QueueReading, QueuesReading};
use crate::records::RecordsReading;
use crate::talk::{RadioMetrics, TalkMetrics};
use crate::water::WaterMetrics;

/// Returns a reading whose scrape names every metric and label. Its values mean nothing.
pub fn sample_reading() -> Reading {
    let peer = PeerReading {
        rtt_seconds: Some(0.0),
        loss_ratio: Some(0.0),
        rate_bytes_per_second: Some(0.0),
        silence_seconds: Some(0.0),
        ..Default::default()
    };
    let radio = RadioMetrics { is_connected: Some(true), ..Default::default() };
    let queue = QueueReading { callers: series(), handled: series(), ..Default::default() };
    Reading {
        peers: vec![peer],
        age_seconds: Some(0.0),
        uplink_budget: Some((2, 1)),
        media: Some(media()),
        video: VideoReading {
            datagrams: series(),
            bytes: series(),
            blocks: series(),
            ..Default::default()
        },
        deaths: series(),
        condition: ConditionReading {
            disk: Some((1, 2)),
            certificates: series(),
            unregistered: series(),
            backup: BackupCondition { age_s: Some(1), ..Default::default() },
            clock_s: 1,
        },
        records: RecordsReading {
            parts: series(),
            roll_calls: series(),
            messages_failed: series(),
            messages: series(),
            ..Default::default()
        },
        fax: FaxMetrics { calls: series(), ..Default::default() },
        talk: TalkMetrics { members: series(), turns: series(), denied: 0, radios: vec![radio] },
        water: WaterMetrics {
            alarms: series(),
            frames: series(),
            readings: series(),
            database_up: Some(true),
            ..Default::default()
        },
        queues: QueuesReading { queues: vec![queue], agents: series(), agent_time: series() },
        declared: ApiTokenMetrics { requests: series(), ..Default::default() }.declared().into(),
        ..Default::default()
    }
}

fn media() -> MediaReading {
    MediaReading {
        requests: series(),
        refused: series(),
        calls: series(),
        pages: series(),
        relay: series(),
        carriers: vec![CarrierReading { calls: series(), ..Default::default() }],
        between: IntersiteReading { frames: series(), bytes: series(), ..Default::default() },
        consoles: Some(ConsolesReading {
            lines_ever: series(),
            packets: series(),
            datagrams: series(),
            jitter_seconds: vec![("from", 0.0)],
            loss_ratio: vec![("from", 0.0)],
            ..Default::default()
        }),
        ..Default::default()
    }
}

fn series() -> Vec<Counted> {
    vec![("sample", 0)]
}
