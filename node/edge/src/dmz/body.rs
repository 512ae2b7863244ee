//! A body that is passed on as it arrives, within limits of size and time.

use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use hyper::body::{Body, Bytes, Frame, Incoming, SizeHint};
use tokio::time::{Instant, Sleep, sleep_until};

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(super) enum BodyError {
    #[error("the body is too large")]
    TooLarge,
    #[error("the body takes too long")]
    TooSlow,
    #[error("the body broke off")]
    Broken,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct BodyLimits {
    pub(super) bytes: u64,
    /// The longest wait for the next piece.
    pub(super) pause: Duration,
    pub(super) deadline: Option<Instant>,
}

/// `T` lives as long as the body.
pub(super) struct BoundedBody<T, B = Incoming> {
    body: B,
    left: BodyLimits,
    waiting: Option<Pin<Box<Sleep>>>,
    _held: T,
}

impl<T, B> BoundedBody<T, B> {
    pub(super) fn new(body: B, limits: BodyLimits, held: T) -> Self {
        Self { body, left: limits, waiting: None, _held: held }
    }
}

impl<T: Unpin, B: Body<Data = Bytes> + Unpin> Body for BoundedBody<T, B> {
    type Data = Bytes;
    type Error = BodyError;

    fn poll_frame(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, BodyError>>> {
        let Self { body, left, waiting, .. } = self.get_mut();
        let Poll::Ready(frame) = Pin::new(body).poll_frame(context) else {
            let timer = waiting.get_or_insert_with(|| {
                let next = Instant::now() + left.pause;
                Box::pin(sleep_until(left.deadline.map_or(next, |last| last.min(next))))
            });
            ready!(timer.as_mut().poll(context));
            return Poll::Ready(Some(Err(BodyError::TooSlow)));
        };
        *waiting = None;
        Poll::Ready(frame.map(|frame| {
            let frame = frame.map_err(|_| BodyError::Broken)?;
            let length = frame.data_ref().map_or(0, Bytes::len) as u64;
            left.bytes = left.bytes.checked_sub(length).ok_or(BodyError::TooLarge)?;
            Ok(frame)
        }))
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use futures_util::{FutureExt, stream};
    use http_body_util::{BodyExt, StreamBody};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_body_that_stalls_trickles_or_is_too_large_is_cut() {
        let read = async |pieces: usize, pause_s: u64| {
            let (sender, mut arriving) = tokio::sync::mpsc::channel(1);
            let body = StreamBody::new(stream::poll_fn(move |context| arriving.poll_recv(context)));
            let deadline = Some(Instant::now() + Duration::from_secs(60));
            let limits = BodyLimits { bytes: 20, pause: Duration::from_secs(10), deadline };
            let mut body = BoundedBody::new(body, limits, ());
            for _ in 0..pieces {
                assert!(body.frame().now_or_never().is_none());
                tokio::time::advance(Duration::from_secs(pause_s)).await;
                body.frame().now_or_never().flatten().transpose()?;
                sender.send(Ok::<_, ()>(Frame::data(Bytes::from_static(b"x")))).await.unwrap();
                body.frame().await.unwrap()?;
            }
            Ok(pieces)
        };
        assert_eq!(read(20, 2).await, Ok(20));
        assert_eq!(read(21, 2).await, Err(BodyError::TooLarge));
        assert_eq!(read(1, 11).await, Err(BodyError::TooSlow));
        assert_eq!(read(10, 9).await, Err(BodyError::TooSlow));
    }
}
