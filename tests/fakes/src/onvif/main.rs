//! An ONVIF camera that knows no Weir, after the WSDL of the device, media and PTZ services. It
//! names streams that something else serves, and writes down where its head points.

mod discovery;
mod login;
mod services;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use time::OffsetDateTime;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_util::task::TaskTracker;
use weir_fakes::head::Head;
use weir_fakes::ledger::Ledger;
use weir_fakes::options::Options;
use weir_fakes::sip::dice::Dice;
use weir_fakes::xml::Element;

const USAGE: &str = "\
fake-onvif --listen ADDRESS --user USER --password PASSWORD --stream URL --ledger FILE
  [--second URL] [--login token|digest] [--clock-ahead-s N] [--discovery OWN-IP]";
const SOAP: &str = "http://www.w3.org/2003/05/soap-envelope";
const BODY_MAX: usize = 65_536;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

struct Camera {
    address: SocketAddr,
    user: String,
    password: String,
    wants_digest: bool,
    nonce: String,
    clock_ahead_s: i64,
    /// The first, and perhaps the second.
    streams: Vec<String>,
    head: Mutex<Head>,
    /// A token or a digest counts once.
    used_proofs: Mutex<Vec<String>>,
    ledger: Ledger,
}

struct Request {
    path: String,
    /// By their names in lower case.
    headers: HashMap<String, String>,
    body: String,
}

fn envelope(header: &str, body: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<env:Envelope xmlns:env=\"{SOAP}\" \
         xmlns:tt=\"{}\" xmlns:ter=\"http://www.onvif.org/ver10/error\">\
         {header}<env:Body>{body}</env:Body></env:Envelope>\n",
        services::SCHEMA
    )
}

fn fault(code: &str, reason: &str) -> String {
    format!(
        "<env:Fault><env:Code><env:Value>env:Sender</env:Value><env:Subcode>\
         <env:Value>ter:{code}</env:Value></env:Subcode></env:Code><env:Reason>\
         <env:Text xml:lang=\"en\">{}</env:Text></env:Reason></env:Fault>",
        quick_xml::escape::escape(reason)
    )
}

async fn read(stream: &mut BufReader<TcpStream>) -> Result<Request> {
    let (mut line, mut headers) = (String::new(), HashMap::new());
    stream.read_line(&mut line).await?;
    let path = line.strip_prefix("POST ").and_then(|rest| rest.split(' ').next());
    let path = path.context("no POST")?.to_owned();
    loop {
        line.clear();
        stream.read_line(&mut line).await?;
        let Some((name, value)) = line.split_once(':') else { break };
        headers.insert(name.to_lowercase(), value.trim().to_owned());
    }
    let length: usize = headers.get("content-length").context("no length")?.parse()?;
    let mut body = vec![0; length.min(BODY_MAX)];
    stream.read_exact(&mut body).await?;
    Ok(Request { path, headers, body: String::from_utf8(body)? })
}

impl Camera {
    fn note(&self, event: &str, more: Value) {
        self.ledger.note("onvif", event, None, more);
    }

    fn now(&self) -> OffsetDateTime {
        OffsetDateTime::from(SystemTime::now()) + time::Duration::seconds(self.clock_ahead_s)
    }

    /// The status and what goes into the envelope.
    fn answer(&self, request: &Request) -> Result<(u16, String)> {
        let kind = request.headers.get("content-type");
        ensure!(kind.is_some_and(|it| it.starts_with("application/soap+xml")), "Content-Type");
        let xml = Element::read(&request.body)?;
        ensure!(xml.namespace == SOAP && xml.name == "Envelope", "no envelope of SOAP 1.2");
        let call = xml.at("Body").and_then(|body| body.children.first()).context("no body")?;
        if call.name != "GetSystemDateAndTime"
            && let Err(why) = self.admit(request, &xml)
        {
            self.note("refused", json!({ "call": call.name, "why": why.to_string() }));
            let status = if self.wants_digest { 401 } else { 400 };
            return Ok((status, fault("NotAuthorized", "Sender not Authorized")));
        }
        self.note("asked", json!({ "call": call.name }));
        self.call(&request.path, call)
    }

    async fn serve(self: Arc<Self>, stream: TcpStream) -> Result<()> {
        let mut stream = BufReader::new(stream);
        let request = timeout(REQUEST_TIMEOUT, read(&mut stream)).await??;
        let (status, body) = self.answer(&request).unwrap_or_else(|why| {
            self.note("objection", json!({ "why": format!("{why:#}"), "body": request.body }));
            (400, fault("InvalidArgs", &why.to_string()))
        });
        let (body, challenge) = (envelope("", &body), (status == 401).then(|| self.challenge()));
        let response = format!(
            "HTTP/1.1 {status} -\r\n{}Content-Type: application/soap+xml; charset=utf-8\r\n\
             Content-Length: {}\r\nConnection: close\r\n\r\n{body}",
            challenge.unwrap_or_default(),
            body.len()
        );
        Ok(stream.write_all(response.as_bytes()).await?)
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let options = Options::read(USAGE)?;
    let listener = TcpListener::bind(options.needed::<SocketAddr>("--listen")?).await?;
    let first: String = options.needed("--stream")?;
    let camera = Arc::new(Camera {
        address: listener.local_addr()?,
        user: options.needed("--user")?,
        password: options.needed("--password")?,
        wants_digest: options.or::<String>("--login", "token")? == "digest",
        nonce: Dice::new(0, &first).token(),
        clock_ahead_s: options.or("--clock-ahead-s", "0")?,
        streams: [first].into_iter().chain(options.maybe("--second")?).collect(),
        head: Mutex::default(),
        used_proofs: Mutex::default(),
        ledger: Ledger::open(&options.needed::<PathBuf>("--ledger")?)?,
    });
    let tasks = TaskTracker::new();
    if let Some(own) = options.maybe("--discovery")? {
        tasks.spawn(camera.clone().answer_probes(discovery::join(own).await?));
    }
    camera.note("ready", json!({ "address": camera.address }));
    loop {
        tasks.spawn(camera.clone().serve(listener.accept().await?.0));
    }
}
