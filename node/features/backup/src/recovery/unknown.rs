//! What was open where a site's earlier journal ends. The lost node may have gone on with it, so
//! none of it is taken up again unasked, and a person is told.

use std::time::Duration;

use tokio::time::timeout;
use weir_consensus::site::RecordError;
use weir_core::local_time::site_time;
use weir_core::records::alarms::NewAlarm;
use weir_core::records::recovery::DISK_REPLACED;
use weir_dispatch::alarm::AlarmCause;
use weir_dispatch::recovery::{DiskLoss, RecoveryEvent};
use weir_media::recording::{Recording, RecordingEvent, RecordingPart, SavedPart};
use weir_model::both;
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{Hash, RecordId, WallMs};
use weir_model::record::RecordState;
use weir_recordings::service::change;
use weir_rules::fax::{Fax, FaxEvent, FaxState};
use weir_rules::message::{DeliveryState, OutgoingMessage};

use super::RecoveryTask;

/// How many of the newest recordings are examined.
const RECORDINGS_MAX: usize = 1_000;
/// Another site that was cut off for longer may lack what the lost node had not delivered.
const REDELIVERY_WINDOW_MS: u64 = 7 * 86_400_000;
const READ_TIMEOUT: Duration = Duration::from_secs(10);
const MAY_HAVE_LEFT: &str = both!(
    "本站更换过磁盘，原节点可能已经发出；请向对方核实后再重发",
    "the site's disk was replaced, and the lost node may have sent it; ask before you send it \
     again"
);

impl RecoveryTask {
    /// The same again changes nothing.
    pub(crate) async fn record_loss(&self, began: WallMs) -> Result<(), RecordError> {
        let (table, own, node) = (self.records.table()?, &self.sites.own, self.sites.me);
        let ends = table.earlier_ends(own).await?;
        let Some(end) = ends.into_iter().max() else { return Ok(()) };
        let _ = timeout(READ_TIMEOUT, table.caught_up()).await;
        let (loss, directory) = (DiskLoss { node, began, end }, self.messages.directory());
        self.give_up_sending(began, end.at).await?;
        let (mut open, unsaved) =
            (self.records.to_confirm().await?, self.unsaved_recordings().await?);
        open.extend(unsaved.iter().map(|(id, _)| (Recording::KIND, *id)));
        for (kind, record) in open {
            let is_new = self.records.recovery().record.doubted_by(record) != Some(node);
            if is_new && table.is_inherited((kind, record), began).await? {
                let event = RecoveryEvent::Doubted { node, kind: kind.into(), record };
                self.records.change_recovery(event, None, &directory).await?;
            }
        }
        for (id, recording) in &unsaved {
            self.give_up_parts(*id, recording).await?;
        }
        if self.records.recovery().record.loss >= Some(loss) {
            return Ok(());
        }
        table.deliver_earlier(own, WallMs(end.at.0.saturating_sub(REDELIVERY_WINDOW_MS))).await?;
        let [from, to] = [end.at, began].map(|at| site_time(&directory, own, at, "%m-%d %H:%M:%S"));
        let text = BilingualText {
            zh: format!(
                "本站更换了磁盘，记录已取回；{from} 至 {to} 之间本站的记录缺失。请到“值班”页逐项核实未办结的事项"
            ),
            en: format!(
                "This site's disk was replaced and its records are back, but for what it did from \
                 {from} to {to}. Confirm what was open, on the Duty page"
            ),
        };
        let cause = AlarmCause { key: DISK_REPLACED.into(), ..AlarmCause::default() };
        // Newer alarms sort first, and each replacement has one.
        let mut id = [0; 16];
        id[..8].copy_from_slice(&(!began.0).to_be_bytes());
        id[8..].copy_from_slice(&node.0.to_be_bytes());
        let alarm = NewAlarm { kind: DISK_REPLACED, text, cause };
        if !self.records.raise_with(RecordId(id), alarm, &directory).await {
            return Err(RecordError::Unrecorded);
        }
        self.records.change_recovery(RecoveryEvent::Fetched { loss }, None, &directory).await
    }

    fn is_lost(&self, part: &RecordingPart) -> bool {
        part.saved.is_none() && part.site == self.sites.own && part.node < self.sites.me
    }

    /// Those that the lost node was still making.
    async fn unsaved_recordings(&self) -> Result<Vec<(RecordId, Recording)>, RecordError> {
        let (table, mut all) = (self.records.table()?, Vec::new());
        for (_, id) in table.listed::<Recording>(WallMs(u64::MAX), RECORDINGS_MAX).await? {
            let recording: Recording = table.get(id).await?;
            if recording.parts().any(|part| self.is_lost(part)) {
                all.push((id, recording));
            }
        }
        Ok(all)
    }

    /// They end without sound; otherwise they would be shown as under way for ever.
    async fn give_up_parts(&self, id: RecordId, recording: &Recording) -> Result<(), RecordError> {
        for part in recording.parts().filter(|part| self.is_lost(part)) {
            let (sha256, gaps) = (Hash::of(&[]), Vec::new());
            let saved = SavedPart { sha256, bytes: 0, ms: 0, is_wide: false, gaps, copy_to: None };
            let ended = RecordingEvent::Saved { part: part.number, began: part.began, saved };
            self.records.write(change(id, ended).to(recording.sites())).await?;
        }
        Ok(())
    }

    /// Messages, faxes and call backs that waited end as unknown, each in its own way. `ended`: the
    /// time of the lost node's last fact, which is after `began` if a clock was wrong.
    async fn give_up_sending(&self, began: WallMs, ended: WallMs) -> Result<(), RecordError> {
        let (table, own) = (self.records.table()?, &self.sites.own);
        let until = began.max(ended.plus_ms(1));
        for (id, message) in self.messages.open().await? {
            if table.is_inherited((OutgoingMessage::KIND, id), began).await? {
                let waiting = message.deliveries().filter(|(.., one)| {
                    one.status.holder == *own && !one.status.state.is_final() && one.at < until
                });
                let unknown = waiting.map(|(nth, _, one)| {
                    (nth, one.status.next_revision(DeliveryState::Unknown), MAY_HAVE_LEFT.into())
                });
                let unknown: Vec<_> = unknown.collect();
                self.messages.progress(id, &message, unknown).await?;
            }
        }
        for (id, fax) in self.faxes.read_open().await? {
            let is_ours = fax.heading.as_ref().is_some_and(|one| one.site == *own);
            if is_ours && table.is_inherited((Fax::KIND, id), began).await? {
                // An attempt that has no call here ends as interrupted, which is unknown.
                let attempt =
                    fax.attempts.keys().next_back().map_or(1, |last| last.saturating_add(1));
                let waits = |fax: &Fax| fax.state() == Some(FaxState::Waiting);
                let event = FaxEvent::Dialled { attempt };
                self.faxes.change(id, waits, event, None, Vec::new()).await?;
            }
        }
        match &self.hotline {
            Some(hotline) => hotline.give_up_inherited_call_backs(began).await,
            None => Ok(()),
        }
    }
}
