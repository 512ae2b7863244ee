//! Fetches the tiles of Tianditu (天地图) for consoles, which never see the key. Only the address
//! in the node's file is called, and only pictures are passed on.

use std::sync::Mutex;
use std::time::Duration;

use axum::body::Bytes;
use axum::http::{Request, StatusCode, header};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};
use weir_core::config::tianditu::TiandituConfig;
use weir_core::files::site_files::lock;
use weir_core::text_file::read_secret;
use weir_model::{Text, text};
use weir_outlets::HttpEndpoint;

use super::formats::pmtiles::Tile;

/// Streets, imagery and terrain, each followed by its labels, with their finest zoom levels.
pub(super) const TILE_SETS: [(&str, u8); 6] =
    [("vec", 18), ("cva", 18), ("img", 18), ("cia", 18), ("ter", 14), ("cta", 14)];
/// It is short, because a tile that hangs holds one of the browser's few connections.
const TILE_TIMEOUT: Duration = Duration::from_secs(5);
/// While the service fails, one tile is tried this often and the others are refused at once.
const RETRY_INTERVAL: Duration = Duration::from_secs(15);
/// The service counts as failing after so many failures in a row.
const FAILURES_MAX: u32 = 4;
const REQUESTS_MAX: usize = 16;
const TILE_MAX_BYTES: usize = 1 << 20;
/// The service's code for a key that was issued for browsers.
const BROWSER_KEY: u64 = 301_012;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct TiandituStatus {
    /// The number of the map's approval (审图号), from the node's file.
    approval: Option<String>,
    /// Why the last tile did not come.
    pub(super) failure: Option<Text>,
}

#[derive(Debug)]
pub(super) struct TilePicture {
    pub(super) media_type: &'static str,
    pub(super) bytes: Bytes,
}

#[derive(Default)]
struct ServiceHealth {
    /// Why the last request failed, and when the next may be tried.
    failure: Option<(Text, Instant)>,
    failures_in_a_row: u32,
    last_answer: Option<Instant>,
    answered: u64,
    failed: u64,
}

pub(super) struct Tianditu {
    config: TiandituConfig,
    endpoint: Option<HttpEndpoint>,
    turns: Semaphore,
    health: Mutex<ServiceHealth>,
}

impl Tianditu {
    pub(super) fn new(config: TiandituConfig) -> Self {
        let endpoint = HttpEndpoint::new(&config.url, None).ok();
        let endpoint = endpoint.map(|one| one.with_answers_up_to(TILE_MAX_BYTES));
        Self { config, endpoint, turns: Semaphore::new(REQUESTS_MAX), health: Mutex::default() }
    }

    pub(super) fn status(&self) -> TiandituStatus {
        let failure = lock(&self.health).failure.clone().map(|(why, _)| why);
        TiandituStatus { approval: self.config.approval.clone(), failure }
    }

    pub(super) fn counts(&self) -> [u64; 2] {
        let health = lock(&self.health);
        [health.answered, health.failed]
    }

    /// Returns `None` where the service has no such tile.
    pub(super) async fn tile(&self, set: &str, tile: Tile) -> Result<Option<TilePicture>, Text> {
        let began = Instant::now();
        self.admit(began)?;
        let fetched = timeout(TILE_TIMEOUT, self.fetch(set, tile)).await;
        let fetched = fetched.unwrap_or_else(|_| Err(out_of_reach()));
        self.note(fetched.as_ref().err(), began, Instant::now());
        fetched
    }

    fn admit(&self, now: Instant) -> Result<(), Text> {
        let health = &mut *lock(&self.health);
        match health.failure.as_mut().filter(|_| health.failures_in_a_row >= FAILURES_MAX) {
            Some((why, next)) if now < *next => return Err(why.clone()),
            Some((_, next)) => *next = now + RETRY_INTERVAL,
            None => {}
        }
        Ok(())
    }

    fn note(&self, failure: Option<&Text>, began: Instant, now: Instant) {
        let health = &mut *lock(&self.health);
        let Some(why) = failure else {
            health.answered += 1;
            (health.failure, health.failures_in_a_row, health.last_answer) = (None, 0, Some(now));
            return;
        };
        health.failed += 1;
        // If other tiles have come meanwhile, the service works.
        if health.last_answer.is_none_or(|at| at <= began) {
            health.failure = Some((why.clone(), now + RETRY_INTERVAL));
            health.failures_in_a_row = health.failures_in_a_row.saturating_add(1);
        }
    }

    /// It is read for each tile, so a new key needs no restart.
    async fn key(&self) -> Result<String, Text> {
        let file = self.config.key_file.clone();
        let key = tokio::task::spawn_blocking(move || read_secret(&file).ok()).await.ok().flatten();
        let is_key =
            |key: &String| !key.is_empty() && key.bytes().all(|b| b.is_ascii_alphanumeric());
        key.filter(is_key).ok_or_else(|| {
            text!(
                "读不到天地图密钥；key_file 须可读，且只含密钥",
                "Tianditu's key cannot be read; key_file must be readable and hold only the key"
            )
        })
    }

    async fn fetch(&self, set: &str, tile: Tile) -> Result<Option<TilePicture>, Text> {
        let _turn = self.turns.acquire().await;
        let endpoint = self.endpoint.as_ref().ok_or_else(out_of_reach)?;
        let (key, base) = (self.key().await?, endpoint.url().path().trim_end_matches('/'));
        let Tile { zoom, x, y } = tile;
        let request = Request::get(format!(
            "{base}/{set}_w/wmts?SERVICE=WMTS&REQUEST=GetTile&VERSION=1.0.0&LAYER={set}\
             &STYLE=default&TILEMATRIXSET=w&FORMAT=tiles\
             &TILEMATRIX={zoom}&TILEROW={y}&TILECOL={x}&tk={key}"
        ));
        let request =
            request.header(header::HOST, endpoint.host()).header(header::USER_AGENT, "Weir");
        let (status, body) =
            endpoint.exchange(request, Vec::new()).await.map_err(|_| out_of_reach())?;
        let bytes = body.unwrap_or_default();
        let media_type = match (status, &bytes[..]) {
            (StatusCode::OK, [0x89, b'P', b'N', b'G', ..]) => "image/png",
            (StatusCode::OK, [0xff, 0xd8, ..]) => "image/jpeg",
            (StatusCode::NOT_FOUND, _) => return Ok(None),
            _ => return Err(refusal(status.as_u16(), &bytes)),
        };
        Ok(Some(TilePicture { media_type, bytes }))
    }
}

fn out_of_reach() -> Text {
    text!(
        "本节点连不上天地图；请检查外网和 url 设置",
        "this node does not reach Tianditu; check its way to the internet and the url"
    )
}

/// It never quotes the answer, which may repeat the key.
fn refusal(status: u16, body: &[u8]) -> Text {
    if serde_json::from_slice(body).is_ok_and(|said: serde_json::Value| said["code"] == BROWSER_KEY)
    {
        return text!(
            "此天地图密钥是浏览器端类型；请申请服务端密钥",
            "this key of Tianditu is for browsers; get one for servers"
        );
    }
    text!(
        "天地图未返回图片（HTTP {status}）；请检查密钥、IP 白名单和当日配额",
        "Tianditu sends no picture (HTTP {status}); check the key, its addresses and today's quota"
    )
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// Answers one request, and returns it.
    async fn serve(listener: &TcpListener, status: u16, body: &[u8]) -> String {
        let (mut stream, mut request) = (listener.accept().await.unwrap().0, Vec::new());
        while !request.ends_with(b"\r\n\r\n") {
            assert_ne!(stream.read_buf(&mut request).await.unwrap(), 0);
        }
        let head = format!("HTTP/1.1 {status} X\r\ncontent-length: {}\r\n\r\n", body.len());
        stream.write_all(&[head.as_bytes(), body].concat()).await.unwrap();
        String::from_utf8(request).unwrap()
    }

    #[tokio::test]
    async fn only_pictures_are_passed_on_and_a_failing_service_is_seldom_asked() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let folder = tempfile::tempdir().unwrap();
        let key_file = folder.path().join("key");
        std::fs::write(&key_file, "\u{feff}invented0key\r\n").unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        let service = Tianditu::new(TiandituConfig { key_file, url, approval: None });
        let fetch = || service.fetch("img", Tile::new(3, 6, 2).unwrap());

        let jpeg = [0xff, 0xd8].repeat(50_000);
        let (tile, request) = tokio::join!(fetch(), serve(&listener, 200, &jpeg));
        assert_eq!(tile.unwrap().unwrap().bytes, jpeg);
        assert!(request.starts_with("GET /img_w/wmts?SERVICE=WMTS&REQUEST=GetTile&"), "{request}");
        assert!(request.contains("&TILEMATRIX=3&TILEROW=2&TILECOL=6&tk=invented0key "));
        for (status, body, remedy) in
            [(200, "<p>invented0key", "check the key"), (403, r#"{"code":301012}"#, "for servers")]
        {
            let why =
                tokio::join!(fetch(), serve(&listener, status, body.as_bytes())).0.unwrap_err();
            assert!(why.contains(remedy) && !why.contains("invented"), "{why}");
        }

        let (now, later) = (Instant::now(), Instant::now() + RETRY_INTERVAL);
        for _ in 0..FAILURES_MAX {
            assert!(service.admit(now).is_ok(), "a few slow tiles pause nothing");
            service.note(Some(&out_of_reach()), now, now);
        }
        assert_eq!([now, later, later].map(|at| service.admit(at).is_ok()), [false, true, false]);
        service.note(None, later, later);
        // Nor do many that another tile has overtaken.
        for _ in 0..REQUESTS_MAX {
            service.note(Some(&out_of_reach()), now, later);
        }
        assert!(service.admit(later).is_ok() && service.status().failure.is_none());
    }
}
