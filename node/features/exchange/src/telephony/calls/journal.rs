//! What calls leave in the journal.

use tokio::sync::mpsc;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Site;
use weir_media::call::CallEventRecord;

/// Writes down what calls leave; a call never waits for the journal. What finds
/// no room there is in the log.
pub async fn record(mut news: mpsc::Receiver<CallEventRecord>, site: Site<RocksDisk>) {
    let _writer = site.call_writer();
    while let Some(one) = news.recv().await {
        let call = one.call;
        let (note, conversation) = (one.note(), one.conversation);
        if let Err(error) = site.record_call(one.fact(), conversation) {
            tracing::warn!(
                %call, %error,
                "日志繁忙，一次通话未能记录 / a call's fact found no room in the journal"
            );
        }
        if let Some(note) = note
            && let Err(error) = site.note(None, note).await
        {
            tracing::warn!(
                %call, %error,
                "日志繁忙，呼叫被拒的原因未能记录 / why a call was refused found no room in the \
                 journal"
            );
        }
    }
}
