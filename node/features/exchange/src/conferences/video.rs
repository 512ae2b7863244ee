//! Conferences that are to be video meetings. The exchange knows nothing of pictures: it queues a
//! request, which the feature that holds meetings takes.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Mutex, mpsc, oneshot};
use tokio::time::timeout;
use weir_http::problem::Problem;
use weir_media::conference::{CONFERENCES_MAX, Invited};
use weir_model::id::{ActivationId, ConferenceId, PersonId};
use weir_model::text;

/// For the meeting's record to be written.
const OPEN_TIMEOUT: Duration = Duration::from_secs(10);

/// People who are rung into a running conference of this site, which is a meeting or is to be one.
#[derive(Debug)]
pub struct VideoRequest {
    pub conference: ConferenceId,
    /// Without it, a conference that is no meeting stays as it is.
    pub opens: bool,
    /// Who is rung for this request.
    pub roster: Vec<Invited>,
    pub by: Option<PersonId>,
    /// The run whose step asks for it.
    pub run: Option<ActivationId>,
    pub done: oneshot::Sender<Result<(), Problem>>,
}

/// Clones share the queue. Requests wait in it while the node starts.
#[derive(Clone)]
pub struct VideoRequests {
    sender: mpsc::Sender<VideoRequest>,
    receiver: Arc<Mutex<mpsc::Receiver<VideoRequest>>>,
}

impl Default for VideoRequests {
    fn default() -> Self {
        let (sender, receiver) = mpsc::channel(CONFERENCES_MAX);
        Self { sender, receiver: Arc::new(Mutex::new(receiver)) }
    }
}

impl VideoRequests {
    /// A wait that is given up loses no request.
    pub async fn next(&self) -> VideoRequest {
        match self.receiver.lock().await.recv().await {
            Some(request) => request,
            None => std::future::pending().await,
        }
    }

    /// If the conference is a meeting, these are sent their links.
    pub(crate) fn invited(
        &self,
        conference: ConferenceId,
        roster: Vec<Invited>,
        by: Option<PersonId>,
    ) {
        let (done, _unawaited) = oneshot::channel();
        let request = VideoRequest { conference, opens: false, roster, by, run: None, done };
        if self.sender.try_send(request).is_err() {
            tracing::warn!(%conference, "受邀的人未获入会链接 / somebody was invited without a link");
        }
    }

    /// Queues the request that `make` builds around its reply channel, and waits for the outcome.
    ///
    /// # Errors
    /// Why the conference has no pictures. Its sound goes on.
    pub async fn ask(
        &self,
        make: impl FnOnce(oneshot::Sender<Result<(), Problem>>) -> VideoRequest,
    ) -> Result<(), Problem> {
        let (done, outcome) = oneshot::channel();
        // A request that finds no room is dropped with its reply channel.
        let _full = self.sender.try_send(make(done));
        match timeout(OPEN_TIMEOUT, outcome).await {
            Ok(Ok(outcome)) => outcome,
            Ok(Err(_)) | Err(_) => Err(Problem::busy(text!(
                "会商已召集，但视频未能及时开启；请在该会商中再开启视频",
                "the conference runs, but its pictures did not open in time; open them there"
            ))),
        }
    }
}
