//! Who else is there: people at telephones, a gateway for messages and two cameras,
//! each a process of its own that knows no Weir. It refuses to say more than their
//! ledgers do.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use weir_tests::people::{Does, People, Person, Way};
use weir_tests::sms::{Gateway, Sms};

use crate::place::{CAMERAS, Camera, FOLK, PLACES, SIP};
use crate::process::{Order, Process};
use crate::scene::wall_ms;
use crate::wait::until;

const CAMERA: &str = "tests/camera/camera.py";
/// Debian's, which has GStreamer; another may come first in the path.
pub(crate) const PYTHON: &str = "/usr/bin/python3";
const SEED: u64 = 20_260_720;
const READY: Duration = Duration::from_secs(15);
const TOKEN: &str = "demo-gateway";
pub(crate) const CAMERA_USER: &str = "viewer";
pub(crate) const CAMERA_WORD: &str = "qingfeng";

/// The gateway, before the nodes; they are told where it is.
pub(crate) struct Message {
    pub(crate) sms: Sms,
    token: PathBuf,
}

impl Message {
    pub(crate) async fn start(folder: &Path) -> Result<Self> {
        let sms = Sms::start(&folder.join("gateway"), &Gateway::new(TOKEN)).await?;
        let token = folder.join("sms.token");
        std::fs::write(&token, format!("{TOKEN}\n"))?;
        Ok(Self { sms, token })
    }

    /// For a node's file.
    pub(crate) fn table(&self) -> String {
        format!("[sms]\nurl = \"{}/messages\"\ntoken = {:?}\n", self.sms.url(), self.token)
    }
}

/// The demo's fake people, message gateway and cameras.
pub(crate) struct Crew {
    pub(crate) people: People,
    pub(crate) message: Message,
    cast: Vec<Person>,
    cameras: Vec<Process>,
    folder: PathBuf,
}

impl Crew {
    /// `passwords`: of telephones, by number.
    pub(crate) async fn start(
        folder: &Path,
        message: Message,
        passwords: &BTreeMap<String, String>,
    ) -> Result<Self> {
        let mut cast = Vec::new();
        for one in &FOLK {
            let password = passwords.get(one.number);
            let password = password.with_context(|| format!("no secret for {}", one.number))?;
            let registrar = PLACES[one.node].at(SIP);
            let does = [Does::presses("1", Way::Rfc4733)];
            // The plan's call and the conference's may meet.
            let person = Person::new(one.number, password, registrar, &does).with_lines(2);
            cast.push(person.speaking(one.tone_hz));
        }
        let people = People::start(&folder.join("people"), &cast, &[], SEED)?;
        let cameras = CAMERAS.iter().map(|camera| film(folder, camera));
        let cameras = cameras.collect::<Result<Vec<Process>>>()?;
        let mut crew = Self { people, message, cast, cameras, folder: folder.to_owned() };
        crew.people.all_registered(READY).await?;
        until("the cameras are there", READY, async || {
            for (camera, process) in CAMERAS.iter().zip(&mut crew.cameras) {
                let said = said(&crew.folder, camera);
                ensure!(process.ended()?.is_none(), "{} did not stay: {said}", camera.id);
                ensure!(said.contains("\"ready\""), "{} is not ready: {said}", camera.id);
            }
            Ok(())
        })
        .await?;
        Ok(crew)
    }

    /// Restarts the telephones, so that they register at once.
    pub(crate) fn restart_telephones(&mut self) -> Result<()> {
        // Another seed gives other Call-IDs, as after a real restart.
        self.people = People::start(&self.folder.join("people"), &self.cast, &[], wall_ms())?;
        Ok(())
    }

    pub(crate) fn ask_to_end(&self) {
        self.cameras.iter().for_each(Process::ask_to_end);
    }

    /// Everybody, and the tones of all others.
    pub(crate) fn each_other() -> BTreeMap<String, BTreeSet<u32>> {
        let others = |own: u32| FOLK.iter().map(|one| one.tone_hz).filter(move |hz| *hz != own);
        FOLK.iter().map(|one| (one.number.to_owned(), others(one.tone_hz).collect())).collect()
    }

    /// Whether somebody takes the camera's picture, by its own word.
    pub(crate) fn is_filmed(&self, camera: &Camera) -> bool {
        said(&self.folder, camera).contains("\"playing\"")
    }
}

fn log(folder: &Path, camera: &Camera) -> PathBuf {
    folder.join(format!("{}.log", camera.id))
}

fn said(folder: &Path, camera: &Camera) -> String {
    std::fs::read_to_string(log(folder, camera)).unwrap_or_default()
}

fn film(folder: &Path, camera: &Camera) -> Result<Process> {
    let script = std::path::absolute(CAMERA)?;
    let at = PLACES[camera.node].at(camera.port);
    let (address, port) = (at.ip().to_string(), at.port().to_string());
    let words = [
        "--address",
        &address,
        "--port",
        &port,
        "--user",
        CAMERA_USER,
        "--password",
        CAMERA_WORD,
        "--keep",
    ];
    let mut args = vec![script.into_os_string()];
    args.extend(words.map(Into::into));
    let log = log(folder, camera);
    Process::start(Order { program: Path::new(PYTHON), args, env: Vec::new(), log: &log })
}
