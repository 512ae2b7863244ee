//! The port that drones and encoders push to by RTMP. Until a connection has shown a key it gets
//! little time and little memory, and none of its media is read.

use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::time::{sleep, timeout};
use weir_media_rules::camera::{SourceFormat, flv_packet};
use weir_media_rules::rtmp::{RtmpOutput, RtmpServer};

use super::push::{PushedPacket, Pusher};
use super::sources::Sources;

/// Connections that have shown no key yet, and how long each may take.
const STRANGERS_MAX: usize = 64;
const PUBLISH_TIMEOUT: Duration = Duration::from_secs(10);
/// After `accept` has failed, as it does without free file descriptors.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(200);
const BUFFER_BYTES: usize = 16 << 10;
const TAGS_WAITING_MAX: usize = 8;

impl Sources {
    /// Serves until the node stops.
    pub fn serve_rtmp(self: &Arc<Self>, listener: TcpListener) {
        let (sources, strangers) = (self.clone(), Arc::new(Semaphore::new(STRANGERS_MAX)));
        let accept = async move {
            loop {
                let Ok((stream, _)) = listener.accept().await else {
                    sleep(ACCEPT_RETRY_DELAY).await;
                    continue;
                };
                if let Ok(place) = strangers.clone().try_acquire_owned() {
                    let served = serve(sources.clone(), stream, place);
                    sources.tasks.spawn(sources.stop.clone().run_until_cancelled_owned(served));
                }
            }
        };
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(accept));
    }
}

async fn serve(sources: Arc<Sources>, stream: TcpStream, place: OwnedSemaphorePermit) {
    let from = stream.peer_addr().ok();
    let mut connection = RtmpConnection { stream, server: RtmpServer::default() };
    let pusher = match timeout(PUBLISH_TIMEOUT, connection.admit(&sources)).await {
        Ok(Ok(pusher)) => pusher,
        Ok(Err(error)) => return tracing::debug!(?from, %error, "an RTMP connection is refused"),
        Err(_) => return,
    };
    drop(place);
    let (tags, packets) = mpsc::channel(TAGS_WAITING_MAX);
    // RTMP has no way to ask for a key frame.
    let wants_key = AtomicBool::new(false);
    let read = async {
        if let Err(error) = connection.pass(tags).await {
            tracing::debug!(?from, %error, "an RTMP connection ends");
        }
        // The pusher takes what is left, and says that the device has gone.
        std::future::pending().await
    };
    tokio::select! {
        () = pusher.run(SourceFormat::Flv, packets, &wants_key) => {}
        () = read => {}
    }
}

/// Its waits are bounded by its callers: [`PUBLISH_TIMEOUT`], then the pusher's own time-out.
struct RtmpConnection {
    stream: TcpStream,
    server: RtmpServer,
}

impl RtmpConnection {
    async fn next(&mut self) -> io::Result<RtmpOutput> {
        loop {
            if let Some(output) = self.server.poll().map_err(io::Error::other)? {
                return Ok(output);
            }
            self.stream.write_all(&self.server.unsent()).await?;
            let mut buffer = Vec::with_capacity(BUFFER_BYTES);
            if self.stream.read_buf(&mut buffer).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            self.server.push(&buffer);
        }
    }

    async fn admit(&mut self, sources: &Arc<Sources>) -> io::Result<Pusher> {
        let RtmpOutput::Publish { name, key } = self.next().await? else {
            return Err(io::ErrorKind::InvalidData.into());
        };
        let pusher = sources.admit(&name, &key);
        match pusher {
            Some(_) => self.server.accept(),
            None => self.server.refuse(),
        }
        self.stream.write_all(&self.server.unsent()).await?;
        pusher.ok_or_else(|| io::Error::other("wrong camera or key"))
    }

    async fn pass(&mut self, tags: mpsc::Sender<PushedPacket>) -> io::Result<()> {
        while let RtmpOutput::Tag { track, at_ms, body } = self.next().await? {
            if tags.send((track, flv_packet(at_ms, &body))).await.is_err() {
                break;
            }
        }
        Ok(())
    }
}
