//! An ONVIF camera on the loopback address that notes what it is asked.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use tokio::net::TcpListener;
use weir_rig::Rig;

#[derive(Default)]
pub(super) struct CameraState {
    /// The operations that it carried out, each with its body.
    pub(super) done: Vec<(String, String)>,
    pub(super) requests: usize,
    pub(super) logins_shown: usize,
    pub(super) refuses_login: bool,
    pub(super) is_only_watched: bool,
    pub(super) refusals: usize,
    /// In place of its two presets.
    pub(super) presets: Option<String>,
    pub(super) lacks_steps: bool,
    pub(super) stops_to_fail: u8,
}

#[derive(Clone)]
pub(super) struct TestCamera {
    pub(super) address: SocketAddr,
    pub(super) state: Arc<Mutex<CameraState>>,
}

impl TestCamera {
    pub(super) fn start(rig: &Rig) -> Self {
        rig.block_on(async {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let camera = Self { address: listener.local_addr().unwrap(), state: Arc::default() };
            let router = Router::new().fallback(answer).with_state(camera.clone());
            rig.tasks.spawn_until_stopped(async move {
                while let Ok((stream, _)) = listener.accept().await {
                    let service = hyper_util::service::TowerToHyperService::new(router.clone());
                    let stream = hyper_util::rt::TokioIo::new(stream);
                    let mut server = hyper::server::conn::http1::Builder::new();
                    let _ = server.keep_alive(false).serve_connection(stream, service).await;
                }
            });
            camera
        })
    }

    /// The operations that moved or stopped it.
    pub(super) fn moves(&self) -> Vec<String> {
        let state = self.state.lock().unwrap();
        let names = state.done.iter().map(|(name, _)| name.clone());
        names.filter(|name| !name.starts_with("Get")).collect()
    }

    pub(super) fn last_body(&self) -> String {
        self.state.lock().unwrap().done.last().unwrap().1.clone()
    }
}

fn profile(token: &str, encoding: &str, width: u16) -> String {
    format!(
        "<Profiles token='{token}'><Name>闸\"门</Name><VideoSourceConfiguration><SourceToken>lens\
         </SourceToken></VideoSourceConfiguration><VideoEncoderConfiguration><Encoding>{encoding}\
         </Encoding><Resolution><Width>{width}</Width><Height>360</Height></Resolution>\
         </VideoEncoderConfiguration><PTZConfiguration/></Profiles>"
    )
}

fn content(name: &str, body: &str, address: SocketAddr) -> String {
    let service = |path: &str| {
        format!(
            "<Service><Namespace>http://www.onvif.org/{path}/wsdl</Namespace>\
             <XAddr>http://{address}/{path}</XAddr></Service>"
        )
    };
    match name {
        "GetDeviceInformation" => "<Manufacturer>Maker</Manufacturer><Model>D1</Model>".into(),
        "GetServices" => service("ver10/media") + &service("ver20/ptz"),
        "GetProfiles" => [("sub", "H264", 640), ("still", "JPEG", 320), ("main", "H264", 1_920)]
            .map(|(token, encoding, width)| profile(token, encoding, width))
            .concat(),
        "GetStreamUri" => {
            let token = body.split("ProfileToken>").nth(1).unwrap().split('<').next().unwrap();
            format!("<MediaUri><Uri>rtsp://{address}/{token}</Uri></MediaUri>")
        }
        "GetPresets" => "<Preset token='p1'><Name>One</Name></Preset><Preset token='p2'/>".into(),
        "SetPreset" => "<PresetToken>p3</PresetToken>".into(),
        _ => String::new(),
    }
}

async fn answer(State(camera): State<TestCamera>, headers: HeaderMap, body: String) -> Response {
    let action = headers[header::CONTENT_TYPE].to_str().unwrap();
    let name = action.rsplit('/').next().unwrap().trim_end_matches('"');
    let mut state = camera.state.lock().unwrap();
    let proof = headers.get(header::AUTHORIZATION).map(|proof| proof.to_str().unwrap());
    state.requests += 1;
    state.logins_shown += usize::from(proof.is_some() || body.contains("UsernameToken"));
    let is_admitted = proof.is_some_and(|proof| proof.contains("username=\"viewer\""));
    if name != "GetSystemDateAndTime" && (!is_admitted || state.refuses_login) {
        let challenge =
            [(header::WWW_AUTHENTICATE, "Digest realm=\"c\", nonce=\"n\", qop=\"auth\"")];
        return (StatusCode::UNAUTHORIZED, challenge).into_response();
    }
    if (name == "Stop" || body.contains("x=\"0\" y=\"0\"")) && state.stops_to_fail > 0 {
        state.stops_to_fail -= 1;
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    }
    let inner = if state.is_only_watched && !name.starts_with("Get") {
        state.refusals += 1;
        "<Fault><Code><Value>ter:NotAuthorized</Value></Code></Fault>".to_owned()
    } else if let ("GetPresets", Some(presets)) = (name, &state.presets) {
        format!("<GetPresetsResponse>{presets}</GetPresetsResponse>")
    } else if name == "RelativeMove" && state.lacks_steps {
        "<Fault><Code><Value>ter:ActionNotSupported</Value></Code></Fault>".to_owned()
    } else {
        state.done.push((name.to_owned(), body.clone()));
        format!("<{name}Response>{}</{name}Response>", content(name, &body, camera.address))
    };
    format!("<Envelope><Body>{inner}</Body></Envelope>").into_response()
}
