//! Telephones as far as signalling goes: they register, call each other, pick up at
//! once and hang up. They speak SIP of their own making (RFC 3261, digest by MD5) and
//! share no code with Weir, so that either server is asked the very same. They refuse
//! to ring: what is measured is the server, not a person.

use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use tokio::net::UdpSocket;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use super::sip::{Challenge, Message, User};
use super::sound::{OPUS, Post};

const PORT: u16 = 5_070;
/// Until a request is sent again, and given up at last: Timers E and F (RFC 3261, 17.1.2.2).
const AGAIN: [u64; 10] = [500, 1_000, 2_000, 4_000, 4_000, 4_000, 4_000, 4_000, 4_000, 4_000];
/// The first, and those that only say that a nonce was forgotten.
const CHALLENGES: u32 = 4;
const ANSWERS: usize = 16;
const EXPIRES_S: u32 = 600;

static NEXT: AtomicU64 = AtomicU64::new(1);
/// Requests that were sent again, of all telephones.
static REPEATED: AtomicU64 = AtomicU64::new(0);

pub fn repeated() -> u64 {
    REPEATED.load(Ordering::Relaxed)
}

/// The longest that a final answer to a request of any telephone took, in ms.
static SLOWEST_MS: AtomicU64 = AtomicU64::new(0);

/// See [`SLOWEST_MS`]; since this was asked last.
pub fn slowest_ms() -> u64 {
    SLOWEST_MS.swap(0, Ordering::Relaxed)
}

/// A message, and when it came.
type Answer = (Instant, Message);

/// One address with telephones, and the server that they know.
struct Line {
    socket: UdpSocket,
    here: SocketAddr,
    server: SocketAddr,
    waiting: Mutex<HashMap<String, mpsc::Sender<Answer>>>,
    posts: Arc<HashMap<String, Arc<Post>>>,
}

/// A call under way, as the caller knows it.
pub struct Call {
    line: Arc<Line>,
    user: User,
    id: String,
    tag: String,
    to: String,
    target: String,
    routes: String,
    answers: mpsc::Receiver<Answer>,
    /// From the first INVITE to its 200, the challenge included.
    pub setup: Duration,
}

/// SIP telephones for load, which register, call, answer at once and hang up.
pub struct Phones {
    lines: Vec<Arc<Line>>,
    _listening: JoinSet<()>,
}

/// A request before it has a Via.
struct Request<'a> {
    method: &'a str,
    target: &'a str,
    from: String,
    to: &'a str,
    id: &'a str,
    number: u32,
    more: String,
    body: &'a str,
}

fn fresh() -> u64 {
    NEXT.fetch_add(1, Ordering::Relaxed)
}

impl Phones {
    /// Telephones at these addresses; a number's sound is at its post.
    ///
    /// # Errors
    /// When an address is taken.
    pub async fn new(
        addresses: &[Ipv4Addr],
        server: SocketAddr,
        posts: Arc<HashMap<String, Arc<Post>>>,
    ) -> Result<Self> {
        let (mut lines, mut listening) = (Vec::new(), JoinSet::new());
        for ip in addresses {
            let socket = UdpSocket::bind((*ip, PORT)).await?;
            let here = socket.local_addr()?;
            let (waiting, posts) = (Mutex::default(), posts.clone());
            let line = Arc::new(Line { socket, here, server, waiting, posts });
            let listens = line.clone();
            listening.spawn(async move { listens.listen().await });
            lines.push(line);
        }
        Ok(Self { lines, _listening: listening })
    }

    fn line(&self, nth: usize) -> Result<&Arc<Line>> {
        self.lines.get(nth % self.lines.len().max(1)).context("no telephones")
    }

    /// Registers everybody, so many at once.
    ///
    /// # Errors
    /// When somebody is refused or gets no answer.
    pub async fn register(&self, users: &[User], at_once: usize) -> Result<()> {
        for some in users.chunks(at_once.max(1)) {
            let mut tasks = JoinSet::new();
            for user in some {
                let (line, user) = (self.line(user.place)?.clone(), user.clone());
                tasks.spawn(async move { line.register(&user, EXPIRES_S).await });
            }
            while let Some(done) = tasks.join_next().await {
                done??;
            }
        }
        Ok(())
    }

    /// # Errors
    /// When it is refused or gets no answer.
    pub async fn unregister(&self, user: &User) -> Result<()> {
        self.line(user.place)?.register(user, 0).await
    }

    /// Registers users over and over, so many at once, until the time is over or it
    /// was done `most` times; how many a second.
    ///
    /// # Errors
    /// When somebody is refused or gets no answer.
    pub async fn register_for(
        &self,
        users: &[User],
        at_once: usize,
        lasting: Duration,
        most: u32,
    ) -> Result<f64> {
        let each = most / u32::try_from(at_once.max(1))?;
        let (began, mut tasks) = (Instant::now(), JoinSet::new());
        for nth in 0..at_once {
            let own = users.iter().skip(nth).step_by(at_once).cloned();
            let own: Vec<(Arc<Line>, User)> = own
                .map(|user| Ok((self.line(user.place)?.clone(), user)))
                .collect::<Result<_>>()?;
            tasks.spawn(async move {
                let mut done = 0_u32;
                for (line, user) in own.iter().cycle() {
                    if began.elapsed() >= lasting || done >= each {
                        break;
                    }
                    line.register(user, EXPIRES_S).await?;
                    done += 1;
                }
                anyhow::Ok(done)
            });
        }
        let mut sum = 0_u32;
        while let Some(done) = tasks.join_next().await {
            sum += done??;
        }
        Ok(f64::from(sum) / began.elapsed().as_secs_f64())
    }

    /// Calls `number`; it is answered when this returns.
    ///
    /// # Errors
    /// When it is not answered.
    pub async fn call(&self, user: &User, number: &str) -> Result<Call> {
        self.line(user.place)?.clone().call(user, number).await
    }
}

impl Line {
    /// Until the telephones are gone.
    async fn listen(&self) {
        let mut buffer = vec![0; 8_192];
        loop {
            let Ok((length, from)) = self.socket.recv_from(&mut buffer).await else { continue };
            let at = Instant::now();
            let Some(message) = Message::read(&buffer[..length]) else { continue };
            if message.status.is_none() {
                if let Some(answer) = self.asked(&message) {
                    // Lost: it is asked again.
                    let _ = self.socket.send_to(answer.as_bytes(), from).await;
                }
                continue;
            }
            let id = message.get("call-id").unwrap_or_default();
            let waits = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(waits) = waits.get(id) {
                // Full: nobody asks so much at once.
                let _ = waits.try_send((at, message));
            }
        }
    }

    /// What a telephone says to a request.
    fn asked(&self, message: &Message) -> Option<String> {
        let mut said = String::from("SIP/2.0 200 OK\r\n");
        for name in ["via", "record-route", "from", "to", "call-id", "cseq"] {
            for value in message.all(name) {
                said += &format!("{name}: {value}");
                if name == "to" && !value.contains(";tag=") {
                    said += ";tag=callee";
                }
                said += "\r\n";
            }
        }
        let body = match message.method.as_str() {
            "ACK" => return None,
            "INVITE" => {
                let number = message.called();
                let post = self.posts.get(number)?;
                if !post.speaks_opus() && !message.body.contains("PCMA") {
                    let refused = said.replacen("200 OK", "488 Not Acceptable Here", 1);
                    return Some(refused + "Content-Length: 0\r\n\r\n");
                }
                post.aim(message.sound());
                said += &format!("Contact: <sip:{number}@{}>\r\n", self.here);
                said += "Content-Type: application/sdp\r\n";
                sdp(post)
            }
            _ => {
                // It is hung up on.
                if let Some(post) = self.posts.get(message.called()) {
                    post.aim(None);
                }
                String::new()
            }
        };
        Some(format!("{said}Content-Length: {}\r\n\r\n{body}", body.len()))
    }

    fn write(&self, request: &Request<'_>, branch: u64) -> String {
        let Request { method, target, from, to, id, number, more, body } = request;
        format!(
            "{method} {target} SIP/2.0\r\nVia: SIP/2.0/UDP {here};rport;branch=z9hG4bKb{branch}\
             \r\nMax-Forwards: 70\r\nFrom: {from}\r\nTo: {to}\r\nCall-ID: {id}\r\n\
             CSeq: {number} {method}\r\n{more}Content-Length: {length}\r\n\r\n{body}",
            here = self.here,
            length = body.len()
        )
    }

    async fn send(&self, text: &str) -> Result<()> {
        self.socket.send_to(text.as_bytes(), self.server).await?;
        Ok(())
    }

    fn await_answers(&self, id: &str) -> mpsc::Receiver<Answer> {
        let (tell, answers) = mpsc::channel(ANSWERS);
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        waiting.insert(id.to_owned(), tell);
        answers
    }

    fn forget(&self, id: &str) {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner).remove(id);
    }

    /// The final answer to a request.
    async fn ask(
        &self,
        request: &Request<'_>,
        answers: &mut mpsc::Receiver<Answer>,
    ) -> Result<Answer> {
        let branch = fresh();
        let text = self.write(request, branch);
        let cseq = format!("{} {}", request.number, request.method);
        let began = Instant::now();
        for (nth, wait_ms) in AGAIN.into_iter().enumerate() {
            self.send(&text).await?;
            REPEATED.fetch_add(u64::from(nth > 0), Ordering::Relaxed);
            let end = tokio::time::Instant::now() + Duration::from_millis(wait_ms);
            while let Ok(answer) = tokio::time::timeout_at(end, answers.recv()).await {
                let (at, message) = answer.context("the telephone is gone")?;
                if message.get("cseq") != Some(&cseq) || message.status.unwrap_or(0) < 200 {
                    continue;
                }
                let took = at.duration_since(began).as_millis();
                SLOWEST_MS.fetch_max(u64::try_from(took).unwrap_or(u64::MAX), Ordering::Relaxed);
                if request.method == "INVITE" && message.status != Some(200) {
                    let to = message.get("to").unwrap_or_default();
                    let (from, more) = (request.from.clone(), String::new());
                    let ack = Request { method: "ACK", from, to, more, body: "", ..*request };
                    self.send(&self.write(&ack, branch)).await?;
                }
                return Ok((at, message));
            }
        }
        bail!("no answer to {cseq}")
    }

    /// Asks, and asks again with credentials when challenged.
    async fn ask_as(
        &self,
        user: &User,
        request: &mut Request<'_>,
        answers: &mut mpsc::Receiver<Answer>,
    ) -> Result<Answer> {
        let plain = request.more.clone();
        let (mut at, mut answer) = self.ask(request, answers).await?;
        for again in 0..CHALLENGES {
            let challenge = Challenge::of(&answer).filter(|one| again == 0 || one.stale);
            let Some(challenge) = challenge else { break };
            let answered = challenge.answered(user, request.method, request.target)?;
            request.more = format!("{plain}{answered}");
            request.number += 1;
            (at, answer) = self.ask(request, answers).await?;
        }
        Ok((at, answer))
    }

    async fn register(&self, user: &User, expires_s: u32) -> Result<()> {
        let id = format!("r{}@bench", fresh());
        let server = format!("sip:{}", self.server);
        let own = format!("<sip:{}@{}>", user.number, self.server);
        let mut request = Request {
            method: "REGISTER",
            target: &server,
            from: format!("{own};tag={}", fresh()),
            to: &own,
            id: &id,
            number: 1,
            more: format!(
                "Contact: <sip:{}@{}>\r\nExpires: {expires_s}\r\n",
                user.number, self.here
            ),
            body: "",
        };
        let mut answers = self.await_answers(&id);
        let answer = self.ask_as(user, &mut request, &mut answers).await;
        self.forget(&id);
        let (_, answer) = answer?;
        ensure!(request.number > 1, "{} was not asked who it is", user.number);
        ensure!(answer.status == Some(200), "{} may not register: {}", user.number, answer.first);
        Ok(())
    }

    async fn call(self: Arc<Self>, user: &User, number: &str) -> Result<Call> {
        let id = format!("c{}@bench", fresh());
        let post = self.posts.get(&user.number).context("no sound")?;
        let target = format!("sip:{number}@{}", self.server);
        let to = format!("<{target}>");
        let tag = fresh().to_string();
        let contact = format!("Contact: <sip:{}@{}>\r\n", user.number, self.here);
        let body = sdp(post);
        let mut request = Request {
            method: "INVITE",
            target: &target,
            from: format!("<sip:{}@{}>;tag={tag}", user.number, self.server),
            to: &to,
            id: &id,
            number: 1,
            more: format!("{contact}Content-Type: application/sdp\r\n"),
            body: &body,
        };
        let mut answers = self.await_answers(&id);
        let began = Instant::now();
        let (at, answer) = self.ask_as(user, &mut request, &mut answers).await?;
        ensure!(answer.status == Some(200), "{number} does not answer: {}", answer.first);
        let setup = at.duration_since(began);
        let routes: Vec<&str> = answer.all("record-route").collect();
        let routes = routes.into_iter().rev().map(|one| format!("Route: {one}\r\n")).collect();
        let target = answer.contact().unwrap_or(target.as_str()).to_owned();
        let to = answer.get("to").unwrap_or_default().to_owned();
        post.aim(answer.sound());
        let number = request.number;
        let (line, user) = (self.clone(), user.clone());
        let call = Call { line, user, id, tag, to, target, routes, answers, setup };
        self.send(&self.write(&call.request("ACK", number), fresh())).await?;
        Ok(call)
    }
}

impl Call {
    fn request<'a>(&'a self, method: &'a str, number: u32) -> Request<'a> {
        Request {
            method,
            target: &self.target,
            from: format!("<sip:{}@{}>;tag={}", self.user.number, self.line.server, self.tag),
            to: &self.to,
            id: &self.id,
            number,
            more: self.routes.clone(),
            body: "",
        }
    }

    /// # Errors
    /// When the far side does not agree.
    pub async fn hang_up(mut self) -> Result<()> {
        let line = self.line.clone();
        let mut answers = std::mem::replace(&mut self.answers, mpsc::channel(1).1);
        let answer = line.ask(&self.request("BYE", 9), &mut answers).await;
        line.forget(&self.id);
        if let Some(post) = line.posts.get(&self.user.number) {
            post.aim(None);
        }
        let (_, answer) = answer?;
        ensure!(answer.status == Some(200), "it does not hang up: {}", answer.first);
        Ok(())
    }
}

/// What a telephone says of its sound.
fn sdp(post: &Post) -> String {
    let (ip, port) = (post.at.ip(), post.at.port());
    let (kind, name) = if post.speaks_opus() { (OPUS, "opus/48000/2") } else { (8, "PCMA/8000") };
    format!(
        "v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\n\
         m=audio {port} RTP/AVP {kind}\r\na=rtpmap:{kind} {name}\r\na=ptime:20\r\n"
    )
}
