//! Kamailio as another exchange, with telephones of its own. Everybody must know one password, and
//! what it has no telephone for goes to the node. It writes down every call.

use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::Arc;

use anyhow::{Context, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use weir_tests::capability::tool;
use weir_tests::hearing::tone;
use weir_tests::load::phones::Phones;
use weir_tests::load::sip::User;
use weir_tests::load::sound::{Post, Sound};
use weir_tests::wait::{eventually, eventually_every};

use super::{LOOK, PATIENCE};

pub(super) const PASSWORD: &str = "carrier-2026";
const CONFIG: &str = r#"
debug=1
log_stderror=yes
children=1
disable_tcp=yes
auto_aliases=no
listen=udp:LISTEN
loadmodule "kex.so"
loadmodule "tm.so"
loadmodule "sl.so"
loadmodule "rr.so"
loadmodule "pv.so"
loadmodule "xlog.so"
loadmodule "textops.so"
loadmodule "siputils.so"
loadmodule "usrloc.so"
loadmodule "registrar.so"
loadmodule "auth.so"
modparam("auth", "qop", "auth")

request_route {
    if (is_method("OPTIONS") && !has_totag()) { sl_send_reply("200", "OK"); exit; }
    if (has_totag()) {
        if (loose_route()) { t_relay(); }
        else if (is_method("ACK") && t_check_trans()) { t_relay(); }
        exit;
    }
    if (is_method("CANCEL")) { if (t_check_trans()) { t_relay(); } exit; }
    t_check_trans();
    $var(from_node) = 0;
    if ($sp == NODE_PORT) { $var(from_node) = 1; }
    if ($var(from_node) == 0 || ASKS_NODE) {
        if (!pv_www_authenticate("old", "PASSWORD", "0")) { www_challenge("old", "1"); exit; }
        consume_credentials();
    }
    if (is_method("REGISTER")) { save("location"); exit; }
    xlog("L_ALERT", "CALL $fU $rU $(ai{uri.user})\n");
    record_route();
    if (!lookup("location")) {
        if ($var(from_node) == 1) { sl_send_reply("404", "Not found"); exit; }
        $ru = "sip:" + $rU + "@NODE";
    }
    t_relay();
}
"#;

pub(super) struct Kamailio {
    pub(super) sip: SocketAddr,
    log: PathBuf,
    process: Child,
}

impl Kamailio {
    /// `asks_node`: for the password too; otherwise it knows the node by its address.
    pub(super) async fn start(
        folder: &Path,
        ip: Ipv4Addr,
        node: SocketAddr,
        asks_node: bool,
    ) -> Result<Self> {
        std::fs::create_dir_all(folder)?;
        let (sip, config, log) =
            (SocketAddr::from((ip, 5_060)), folder.join("cfg"), folder.join("log"));
        let text = CONFIG.replace("ASKS_NODE", if asks_node { "1 == 1" } else { "1 == 0" });
        let text = text.replace("NODE_PORT", &node.port().to_string());
        let text = text.replace("LISTEN", &sip.to_string()).replace("NODE", &node.to_string());
        std::fs::write(&config, text.replace("PASSWORD", PASSWORD))?;
        let mut command = Command::new(tool("kamailio", "kamailio")?);
        command.args(["-DD", "-E", "-f"]).arg(config).arg("-Y").arg(folder);
        let file = std::fs::File::create(&log)?;
        let process = command.stdout(file.try_clone()?).stderr(file).spawn()?;
        let mut own = Self { sip, log, process };
        eventually("Kamailio listens", PATIENCE, async || {
            let log = std::fs::read_to_string(&own.log)?;
            ensure!(own.process.try_wait()?.is_none(), "it has ended: {log}");
            let (sockets, ip) = (std::fs::read_to_string("/proc/net/udp")?, ip.octets());
            ensure!(sockets.contains(&format!("{:08X}:13C4", u32::from_ne_bytes(ip))), "{log}");
            Ok(())
        })
        .await?;
        Ok(own)
    }

    /// For each call: the user of From, the number called, and the asserted number.
    pub(super) fn calls(&self) -> Result<Vec<Vec<String>>> {
        let log = std::fs::read_to_string(&self.log)?;
        let calls = log.lines().filter_map(|line| line.split_once("CALL "));
        Ok(calls.map(|(_, call)| call.split_whitespace().map(str::to_owned).collect()).collect())
    }
}

impl Drop for Kamailio {
    fn drop(&mut self) {
        // It takes its children with it only when it is asked to.
        let _ = kill_process(Pid::from_child(&self.process), Signal::TERM);
        let _ = self.process.wait();
    }
}

/// Each number plays its own, by its last two digits.
fn tone_hz(number: &str) -> Result<u32> {
    Ok(500 + 100 * number[number.len() - 2..].parse::<u32>()?)
}

/// Telephones at one address, which know one server.
pub(super) struct Floor {
    pub(super) phones: Phones,
    posts: Arc<HashMap<String, Arc<Post>>>,
    _sound: Sound,
}

impl Floor {
    pub(super) async fn new(ip: Ipv4Addr, server: SocketAddr, numbers: &[String]) -> Result<Self> {
        let mut posts = HashMap::new();
        for (number, port) in numbers.iter().zip((7_000..).step_by(2)) {
            posts
                .insert(number.clone(), Arc::new(Post::new(ip, port)?.with_tone(tone_hz(number)?)));
        }
        let (sound, posts) = (Sound::start(posts.values().cloned().collect(), 0)?, Arc::new(posts));
        Ok(Self { phones: Phones::new(&[ip], server, posts.clone()).await?, posts, _sound: sound })
    }

    /// The call comes about at `there`, and each hears a fifth of a second of the other's tone.
    pub(super) async fn call(
        &self,
        user: &User,
        dialled: &str,
        there: &Self,
        number: &str,
    ) -> Result<()> {
        let post = |floor: &Self, number: &str| {
            floor.posts.get(number).cloned().context("no such telephone")
        };
        let mut ears = [
            (post(self, &user.number)?, tone_hz(number)?, Vec::new()),
            (post(there, number)?, tone_hz(&user.number)?, Vec::new()),
        ];
        // What is left of their last calls.
        ears.iter().for_each(|(post, ..)| drop(post.take_received()));
        let call = self.phones.call(user, dialled).await?;
        let what = format!("{} and {number} hear each other", user.number);
        eventually_every(LOOK, &what, PATIENCE, async || {
            for (post, hz, samples) in &mut ears {
                samples.extend(post.take_received());
                let heard = tone(samples, 8_000, f64::from(*hz));
                ensure!(heard.seconds >= 0.2, "of {hz} Hz, {} has heard {heard:?}", post.at);
            }
            Ok(())
        })
        .await?;
        call.hang_up().await?;
        eventually("the other one is hung up", PATIENCE, async || {
            ensure!(there.posts[number].aimed().is_none(), "{number} talks on");
            Ok(())
        })
        .await
    }
}
