//! The answer to a call, and how one that was not given is told.

use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use quinn::SendStream;
use weir_model::id::NodeId;

use super::inner::Inner;
use crate::error::StreamError;
use crate::framing::stream::{FrameReceiver, FrameSender, one_frame};

/// First byte of an answer: the handler's own words follow.
pub(crate) const ANSWERED: u8 = 0;
/// First byte of an answer: not taken, because this node is closing.
pub(crate) const CLOSING: u8 = 1;
/// First byte of an answer: acted upon, but the answer was too long to send.
pub(crate) const ANSWER_TOO_LONG: u8 = 2;
/// A request's bytes follow each other; a peer that stalls is not waited for.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);

/// The answering side. Once begun it runs to its end, whether or not the caller
/// still waits: a handler may be in the middle of a write.
pub(crate) async fn answer(
    inner: &Arc<Inner>,
    from: NodeId,
    send: SendStream,
    mut receiver: FrameReceiver,
) {
    let max = inner.config.limits.frame_bytes;
    let mut sender = FrameSender::new(send, max + 1);
    let request = tokio::select! {
        () = inner.stop.cancelled() => return,
        request = one_frame(&mut receiver, REQUEST_TIMEOUT) => request,
    };
    let Some(request) = request else {
        return;
    };
    receiver.take_end();
    let counted = inner.answers.token();
    let answer = if inner.draining.is_cancelled() {
        Bytes::from_static(&[CLOSING])
    } else {
        let body = tokio::select! {
            () = inner.stop.cancelled() => return,
            body = inner.handler.call(from, request) => body,
        };
        with_kind(body, max)
    };
    let sending = async {
        sender.send(answer).await?;
        sender.finish().await?;
        // Acknowledged, so that closing does not overtake the answer.
        sender.stopped().await;
        Ok::<(), StreamError>(())
    };
    let sent = tokio::select! {
        () = inner.stop.cancelled() => return,
        sent = sending => sent,
    };
    if let Err(error) = sent {
        tracing::debug!(peer = %from, %error, "answer not taken");
    }
    drop(counted);
}

fn with_kind(body: Bytes, max: usize) -> Bytes {
    if body.len() > max {
        return Bytes::from_static(&[ANSWER_TOO_LONG]);
    }
    let mut answer = BytesMut::with_capacity(1 + body.len());
    answer.extend_from_slice(&[ANSWERED]);
    answer.extend_from_slice(&body);
    answer.freeze()
}
