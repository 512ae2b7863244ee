//! E-mail through the bureau's mail server (RFC 5321, 6409). The dialogue is held here, because it
//! must say whether a mail that failed can have arrived, and servers in China reply in GBK.

mod refusal;

use std::io;
use std::time::{Duration, UNIX_EPOCH};

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, Mailbox, MultiPart, SinglePart};
use lettre::{Address, Message};
use serde::Deserialize;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::time::timeout;
use weir_model::{both, text};

use crate::connection::{Host, Stream, failure_in_chinese};
use crate::{OutletError, OutletHealth, Pace, SendOutcome, SendVerdict, quoted};
use refusal::SmtpStage;

/// From the connection until the server asks for the mail; some greet late on purpose.
const ENVELOPE_TIMEOUT: Duration = Duration::from_secs(60);
/// For the mail to cross a satellite, and the server to scan it.
const DATA_TIMEOUT: Duration = Duration::from_secs(300);
const QUIT_TIMEOUT: Duration = Duration::from_secs(2);
/// After a refused login. Servers lock an account that fails often.
const LOGIN_RETRY_DELAY: Duration = Duration::from_secs(600);
const REPLY_BYTES_MAX: u64 = 16 << 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MailSecurity {
    /// From the first byte on.
    #[serde(alias = "ssl")]
    Tls,
    /// A server that does not offer it is sent nothing.
    StartTls,
    None,
}

pub struct MailSettings {
    pub host: String,
    pub port: u16,
    pub security: MailSecurity,
    /// PEM, trusted in place of the machine's.
    pub authorities: Option<String>,
    pub from: String,
    /// User and password.
    pub login: Option<(String, String)>,
}

pub struct Mail<'a> {
    /// The same at every try.
    pub id: &'a str,
    pub sender_name: &'a str,
    pub to: &'a str,
    pub written_ms: u64,
    pub subject: &'a str,
    pub text: &'a str,
    /// A file's name, and a PDF.
    pub attachment: Option<(&'a str, &'a [u8])>,
}

pub struct MailServer {
    host: Host,
    security: MailSecurity,
    from: Address,
    login: Option<(String, String)>,
    pace: Pace,
}

struct SmtpSession {
    stream: BufReader<Box<dyn Stream>>,
    stage: SmtpStage,
}

enum SmtpFailure {
    Broken(io::Error),
    Reply(SmtpStage, u16, String),
}

impl From<io::Error> for SmtpFailure {
    fn from(error: io::Error) -> Self {
        Self::Broken(error)
    }
}

/// The code of a line of a reply, whether more lines follow, and its text.
pub fn reply_line(line: &[u8]) -> Option<(u16, bool, String)> {
    let (digits @ [b'2'..=b'5', b'0'..=b'9', b'0'..=b'9'], rest) = line.split_first_chunk()? else {
        return None;
    };
    let text = rest.get(1..).unwrap_or_default();
    let text =
        str::from_utf8(text).map_or_else(|_| encoding_rs::GB18030.decode(text).0, Into::into);
    Some((str::from_utf8(digits).ok()?.parse().ok()?, rest.starts_with(b"-"), text.trim().into()))
}

impl SmtpSession {
    /// Its lines, if its code is of this hundred.
    async fn reply(&mut self, hundred: u16) -> Result<Vec<String>, SmtpFailure> {
        let (mut reply, mut lines) = ((&mut self.stream).take(REPLY_BYTES_MAX), Vec::new());
        loop {
            let mut line = Vec::new();
            reply.read_until(b'\n', &mut line).await?;
            let broken = if line.is_empty() {
                "connection closed"
            } else {
                "no SMTP; check port and security"
            };
            let (code, goes_on, text) =
                reply_line(&line).ok_or_else(|| io::Error::other(broken))?;
            lines.push(text);
            match goes_on {
                true => {}
                false if code / 100 == hundred => return Ok(lines),
                false => return Err(SmtpFailure::Reply(self.stage, code, lines.join(" "))),
            }
        }
    }

    async fn command(&mut self, line: &str, hundred: u16) -> Result<Vec<String>, SmtpFailure> {
        self.stream.write_all(format!("{line}\r\n").as_bytes()).await?;
        self.stream.flush().await?;
        self.reply(hundred).await
    }

    async fn log_in(
        &mut self,
        offers: &[String],
        (user, password): &(String, String),
    ) -> Result<(), SmtpFailure> {
        let offers = offers.iter().map(|line| line.to_ascii_uppercase());
        if offers.filter(|line| line.starts_with("AUTH")).any(|line| line.contains("PLAIN")) {
            let both = BASE64.encode(format!("\0{user}\0{password}"));
            return self.command(&format!("AUTH PLAIN {both}"), 2).await.map(drop);
        }
        self.command("AUTH LOGIN", 3).await?;
        self.command(&BASE64.encode(user), 3).await?;
        self.command(&BASE64.encode(password), 2).await.map(drop)
    }
}

impl MailServer {
    /// # Errors
    /// When the sender or the certificates cannot be used.
    pub fn new(settings: MailSettings) -> Result<Self, OutletError> {
        let MailSettings { host, port, security, authorities, from, login } = settings;
        let host = Host::new(&host, port, security != MailSecurity::None, authorities.as_deref())?;
        let from = from.parse().map_err(|_| OutletError::Sender)?;
        Ok(Self { host, security, from, login, pace: Pace::new(Duration::ZERO, LOGIN_RETRY_DELAY) })
    }

    pub fn health(&self) -> OutletHealth {
        self.pace.health()
    }

    pub fn host(&self) -> &str {
        &self.host.name
    }

    /// Lets the next mail try a login that was refused.
    pub fn retry_account(&self) {
        self.pace.retry_account();
    }

    /// In seven bits, which every server takes.
    fn formatted(&self, mail: &Mail<'_>) -> Option<String> {
        let line = |text: &str| text.replace(char::is_control, " ");
        let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
        let head = Message::builder()
            .from(Mailbox::new(Some(line(mail.sender_name)), self.from.clone()))
            .to(Mailbox::new(None, mail.to.parse().ok()?))
            .subject(line(mail.subject))
            .date(UNIX_EPOCH.checked_add(Duration::from_millis(mail.written_ms))?)
            .message_id(Some(format!("<{}@{}>", mail.id, self.from.domain())))
            // So that nobody's absence note answers it (RFC 3834 §5).
            .raw_header(HeaderValue::new(automatic, "auto-generated".into()));
        let text = Body::new_with_encoding(mail.text.to_owned(), ContentTransferEncoding::Base64);
        let text = SinglePart::builder().header(ContentType::TEXT_PLAIN).body(text.ok()?);
        let whole = match mail.attachment {
            None => head.singlepart(text),
            Some((name, pdf)) => {
                let pdf = Body::new_with_encoding(pdf.to_vec(), ContentTransferEncoding::Base64);
                let pdf =
                    Attachment::new(line(name)).body(pdf.ok()?, "application/pdf".parse().ok()?);
                head.multipart(MultiPart::mixed().singlepart(text).singlepart(pdf))
            }
        };
        String::from_utf8(whole.ok()?.formatted()).ok()
    }

    /// Until the server asks for the mail itself.
    async fn envelope(&self, to: &str) -> Result<SmtpSession, SmtpFailure> {
        let mut stream = self.host.connect().await?;
        if self.security == MailSecurity::Tls {
            stream = self.host.secure(stream).await?;
        }
        let mut session = SmtpSession { stream: BufReader::new(stream), stage: SmtpStage::Sender };
        session.reply(2).await?;
        let hello = format!("EHLO {}", self.from.domain());
        let mut offers = session.command(&hello, 2).await?;
        if self.security == MailSecurity::StartTls {
            session.command("STARTTLS", 2).await?;
            // What was read ahead came without TLS, and is dropped (RFC 3207 §4.2).
            session.stream = BufReader::new(self.host.secure(session.stream.into_inner()).await?);
            offers = session.command(&hello, 2).await?;
        }
        if let Some(login) = &self.login {
            session.stage = SmtpStage::Login;
            session.log_in(&offers, login).await?;
            session.stage = SmtpStage::Sender;
        }
        session.command(&format!("MAIL FROM:<{}>", self.from), 2).await?;
        session.stage = SmtpStage::Mail;
        session.command(&format!("RCPT TO:<{to}>"), 2).await?;
        session.command("DATA", 3).await?;
        Ok(session)
    }

    fn outcome(&self, failure: SmtpFailure, broken: fn(String) -> SendOutcome) -> SendOutcome {
        let (stage, code, said) = match failure {
            SmtpFailure::Reply(stage, code, said) => (stage, code, said),
            SmtpFailure::Broken(why) => {
                let why = why.to_string();
                let zh = failure_in_chinese(&why);
                let said = text!(
                    "与邮件服务器的连接失败（{zh}）",
                    "the connection to the mail server failed: {why}"
                );
                return broken(said.into());
            }
        };
        let secrets = self.login.iter().flat_map(|(user, password)| {
            [
                BASE64.encode(format!("\0{user}\0{password}")),
                BASE64.encode(password),
                password.clone(),
            ]
        });
        let verdict = refusal::verdict(stage, code, &said);
        let said = quoted(&said, &secrets.collect::<Vec<_>>());
        let said = text!("邮件服务器答复 {code} {said}", "the mail server answers {code} {said}");
        self.pace.settle(verdict, said.into(), None)
    }

    pub async fn send(&self, mail: &Mail<'_>) -> SendOutcome {
        let Some(formatted) = self.formatted(mail) else {
            return SendOutcome::Refused(
                both!("邮箱有误，请核对", "the address is wrong; check it").into(),
            );
        };
        if let Err(why) = self.pace.slot().await {
            return SendOutcome::NotTaken(why);
        }
        let late = |_| Err(SmtpFailure::Broken(io::ErrorKind::TimedOut.into()));
        let mut session =
            match timeout(ENVELOPE_TIMEOUT, self.envelope(mail.to)).await.unwrap_or_else(late) {
                Ok(session) => session,
                Err(failure) => return self.outcome(failure, SendOutcome::NotTaken),
            };
        let data = format!("{}\r\n.", formatted.trim_end().replace("\r\n.", "\r\n.."));
        let sent = timeout(DATA_TIMEOUT, session.command(&data, 2)).await;
        let _the_mail_stands = timeout(QUIT_TIMEOUT, session.command("QUIT", 2)).await;
        match sent.unwrap_or_else(|_| Err(io::Error::from(io::ErrorKind::TimedOut).into())) {
            Ok(_) => self.pace.settle(SendVerdict::Accepted, String::new(), None),
            Err(failure) => self.outcome(failure, SendOutcome::Unknown),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_reply_in_gbk_or_without_a_text_is_read() {
        assert_eq!(reply_line(b"535 \xc3\xdc\xc2\xeb\r\n"), Some((535, false, "密码".into())));
        assert_eq!(reply_line(b"250\r\n"), Some((250, false, String::new())));
        assert_eq!(reply_line(b"HTTP/1.1 400\r\n"), None);
    }

    proptest! {
        #[test]
        fn any_line_is_read_or_refused(code in 0..700_u16, rest: Vec<u8>) {
            let read = reply_line(&[format!("{code:03}").as_bytes(), &rest].concat());
            prop_assert_eq!(read.map(|read| read.0), (200..600).contains(&code).then_some(code));
        }

        #[test]
        fn no_subject_or_name_adds_a_header(words in "(\r\nBcc: |[水\"<>\\\\ .\r\n]){0,60}") {
            let (host, from) = ("mail.invalid".into(), "weir@example.org".into());
            let (security, authorities, login) = (MailSecurity::None, None, None);
            let settings = MailSettings { host, port: 25, security, authorities, from, login };
            let server = MailServer::new(settings);
            let mail = Mail {
                id: "1", sender_name: &words, to: "duty@example.org", written_ms: 0,
                subject: &words, text: &words, attachment: Some((&words, b"%PDF")),
            };
            let formatted = server.unwrap().formatted(&mail).unwrap();
            prop_assert!(formatted.is_ascii() && !formatted.contains("\nBcc"), "{}", formatted);
        }
    }
}
