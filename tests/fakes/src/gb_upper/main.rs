//! An upper GB/T 28181 platform that knows no Weir and behaves like wvp-GB28181-pro: it challenges
//! a registration, asks for the catalogue, and on order watches and steers a channel.

mod watch;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use anyhow::{Context, Result, bail, ensure};
use md5::{Digest, Md5};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use weir_fakes::gb::agent::{Agent, Dialog};
use weir_fakes::gb::media::Way;
use weir_fakes::gb::message::Sip;
use weir_fakes::gb::{MANSCDP, document, local_time, locked, read_document};
use weir_fakes::ledger::Ledger;
use weir_fakes::options::{Options, orders};
use weir_fakes::sip::message::user;
use weir_fakes::sip::wire::{Link, Transport};
use weir_fakes::xml::Element;

const USAGE: &str = "\
fake-gb-upper --listen ADDRESS --password PASSWORD --ledger FILE --media FOLDER [--id ID]
  [--sip udp|tcp]
Orders on standard input: catalog, play CHANNEL udp|tcp|tcp-active, bye CHANNEL,
  ptz CHANNEL CODE FIRST SECOND";

struct Upper {
    agent: Arc<Agent>,
    password: String,
    nonce: String,
    /// Each channel's program stream is kept there as `CHANNEL.ps`.
    folder: PathBuf,
    /// The id and address of the platform that has registered.
    lower: Mutex<Option<(String, SocketAddr)>>,
    /// By channel.
    watched: Mutex<HashMap<String, Dialog>>,
}

fn md5(text: &str) -> String {
    Md5::digest(text).iter().map(|byte| format!("{byte:02x}")).collect()
}

/// An element's children that hold only text.
fn flat(element: &Element) -> Value {
    let leaves = element.children.iter().filter(|one| one.children.is_empty());
    leaves.map(|one| (one.name.clone(), one.content.trim().to_owned())).collect()
}

impl Upper {
    fn answer(self: &Arc<Self>, request: &Sip, from: SocketAddr) -> Result<Sip> {
        let tag = self.agent.token();
        match request.method() {
            "REGISTER" => return self.take_registration(request, from, &tag),
            "MESSAGE" | "NOTIFY" if self.lower().is_err() => return Ok(request.response(404, &tag)),
            "MESSAGE" | "NOTIFY" => {
                ensure!(request.get("Content-Type").eq_ignore_ascii_case(MANSCDP), "Content-Type");
                let xml = read_document(&request.body)?;
                let items = xml.at("DeviceList").into_iter().flat_map(|list| &list.children);
                let items: Vec<Value> = items.map(flat).collect();
                let said = json!({ "root": xml.name, "fields": flat(&xml), "items": items });
                self.agent.note(&xml.text("CmdType").to_lowercase(), said);
            }
            "BYE" => {
                locked(&self.watched).retain(|_, dialog| dialog.call_id != request.get("Call-ID"));
                self.agent.note("bye", json!({}));
            }
            method => bail!("{method} is not expected"),
        }
        Ok(request.response(200, &tag))
    }

    fn take_registration(
        self: &Arc<Self>,
        request: &Sip,
        from: SocketAddr,
        tag: &str,
    ) -> Result<Sip> {
        let (realm, nonce, id) = (self.agent.domain(), &self.nonce, user(request.get("From")));
        let expires: u32 = request.get("Expires").parse().context("Expires")?;
        let parts = request.get("Authorization").trim_start_matches("Digest").split(',');
        let proof: HashMap<&str, &str> = parts.filter_map(|it| it.trim().split_once('=')).collect();
        let part = |name: &str| proof.get(name).map_or("", |value| value.trim_matches('"'));
        if part("nonce") != nonce {
            let asked =
                format!(r#"Digest realm="{realm}",qop="auth",nonce="{nonce}",algorithm=MD5"#);
            return Ok(request.response(401, tag).with("WWW-Authenticate", asked));
        }
        let who = md5(&format!("{}:{realm}:{}", part("username"), self.password));
        let what = md5(&format!("REGISTER:{}", part("uri")));
        let right = md5(&format!("{who}:{nonce}:{}:{}:auth:{what}", part("nc"), part("cnonce")));
        if part("response") != right {
            self.agent.note("refused", json!({ "lower": id }));
            return Ok(request.response(403, tag));
        }
        let lower = (expires > 0).then(|| (id.to_owned(), from));
        let earlier = std::mem::replace(&mut *locked(&self.lower), lower);
        self.agent.note("registered", json!({ "lower": id, "expires_s": expires }));
        if earlier.is_none() && expires > 0 {
            self.agent.begin(self.clone().obey("catalog".to_owned()));
        }
        let ok = request.response(200, tag).with("Date", format!("{}.000", local_time()));
        Ok(ok.with("Contact", request.get("Contact")).with("Expires", expires))
    }

    fn lower(&self) -> Result<(String, SocketAddr)> {
        locked(&self.lower).clone().context("nobody has registered")
    }

    async fn tell(&self, root: &str, command: &str, id: &str, rest: &str) -> Result<()> {
        let (lower, to) = self.lower()?;
        let sn = self.agent.token().parse::<u32>()? % 900_000 + 100_000;
        let request =
            self.agent.request(&mut self.agent.dialog(&lower, &to.to_string()), "MESSAGE");
        let request = request.carrying(MANSCDP, document(root, command, &sn.to_string(), id, rest));
        let code = self.agent.ask(&request, to).await?.code();
        self.agent.note("told", json!({ "command": command, "sn": sn, "code": code }));
        Ok(())
    }

    async fn obey(self: Arc<Self>, order: String) -> Result<()> {
        match order.split(' ').collect::<Vec<_>>()[..] {
            ["catalog"] => {
                let (lower, _) = self.lower()?;
                self.tell("Query", "DeviceInfo", &lower, "").await?;
                self.tell("Query", "Catalog", &lower, "").await
            }
            ["play", channel, "udp"] => self.watch(channel, Way::Udp).await,
            ["play", channel, "tcp"] => self.watch(channel, Way::Listens).await,
            ["play", channel, "tcp-active"] => self.watch(channel, Way::Connects).await,
            ["bye", channel] => self.hang_up(channel).await,
            ["ptz", channel, code, first, second] => {
                let bytes: [u32; 3] = [code.parse()?, first.parse()?, second.parse()?];
                let ([code, first, second], sum) = (bytes, 0xb5 + bytes.iter().sum::<u32>());
                let rest = format!(
                    "<PTZCmd>A50F01{code:02X}{first:02X}{second:02X}00{:02X}</PTZCmd>\r\n\
                     <Info>\r\n<ControlPriority>5</ControlPriority>\r\n</Info>\r\n",
                    sum % 256
                );
                self.tell("Control", "DeviceControl", channel, &rest).await
            }
            _ => bail!("{USAGE}"),
        }
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let options = Options::read(USAGE)?;
    let listen: SocketAddr = options.needed("--listen")?;
    let (link, listener) = if options.or::<String>("--sip", "udp")? == "tcp" {
        let unconnected =
            Link::open(Transport::Tcp, SocketAddr::new(listen.ip(), 0), listen).await?;
        (unconnected, Some(TcpListener::bind(listen).await?))
    } else {
        (Link::open(Transport::Udp, listen, listen).await?, None)
    };
    let ledger = Ledger::open(&options.needed::<PathBuf>("--ledger")?)?;
    let id = options.or("--id", "42000000002000000001")?;
    let (agent, mut requests) = Agent::start(id, link, listener, ledger)?;
    let upper = Arc::new(Upper {
        agent: agent.clone(),
        password: options.needed("--password")?,
        nonce: md5(&agent.token()),
        folder: options.needed("--media")?,
        lower: Mutex::default(),
        watched: Mutex::default(),
    });
    let mut orders = orders();
    loop {
        tokio::select! {
            Some((request, from)) = requests.recv() => {
                let response = upper.answer(&request, from).unwrap_or_else(|why| {
                    agent.object(&format!("{}: {why:#}", request.start));
                    request.response(400, &agent.token())
                });
                agent.respond(&response, from);
            }
            Some(order) = orders.recv() => agent.begin(upper.clone().obey(order)),
        }
    }
}
