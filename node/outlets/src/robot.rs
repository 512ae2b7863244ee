//! The robots of group chats. Each takes twenty posts a minute and punishes the next, so texts that
//! wait together go out as one post.

use std::time::Duration;

use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep_until};
use weir_model::{both, text};

use crate::{HttpEndpoint, SendOutcome, quoted, signature};

const POST_INTERVAL: Duration = Duration::from_millis(3_500);
/// WeCom takes 2,048 bytes, the others more; the rest is for the keyword.
const POST_BYTES_MAX: usize = 1_900;
const KEYWORD_BYTES_MAX: usize = 120;
const SEPARATOR: &str = "\n\n";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RobotKind {
    #[serde(alias = "钉钉")]
    DingTalk,
    #[serde(alias = "企业微信")]
    WeCom,
    #[serde(alias = "飞书", alias = "lark")]
    Feishu,
}

pub struct Robot {
    kind: RobotKind,
    endpoint: HttpEndpoint,
    secret: Option<String>,
    /// A group may drop posts that lack it.
    keyword: String,
    next_post: Mutex<Instant>,
}

/// Its text, and the numbers of the texts that it is made of.
type Post = (String, Vec<usize>);

/// Robots read `<at …>` and `<@…>` as a call to people, and `<a …>` as a link.
fn without_markup(text: &str) -> String {
    let following = text.chars().skip(1).chain([' ']);
    let is_tag = |next: char| next.is_ascii_alphabetic() || matches!(next, '/' | '@');
    text.chars()
        .zip(following)
        .map(|(c, next)| if c == '<' && is_tag(next) { '＜' } else { c })
        .collect()
}

fn posts(texts: &[String]) -> Vec<Post> {
    let mut all: Vec<Post> = Vec::new();
    for (nth, text) in texts.iter().map(|text| without_markup(text)).enumerate() {
        let fits =
            |(post, _): &&mut Post| post.len() + SEPARATOR.len() + text.len() <= POST_BYTES_MAX;
        if let Some((post, parts)) = all.last_mut().filter(fits) {
            post.extend([SEPARATOR, &text]);
            parts.push(nth);
            continue;
        }
        let mut rest = text.as_str();
        while !rest.is_empty() {
            let (part, after) = rest.split_at(rest.floor_char_boundary(POST_BYTES_MAX));
            all.push((part.to_owned(), vec![nth]));
            rest = after;
        }
    }
    all
}

impl RobotKind {
    /// They answer 200 with a code inside.
    pub fn outcome(self, status: u16, answer: &str, secrets: &[String]) -> SendOutcome {
        let json: Value = serde_json::from_str(answer).unwrap_or_default();
        let code = ["errcode", "code", "StatusCode"]
            .iter()
            .find_map(|key| json[key].as_i64().or_else(|| json[key].as_str()?.parse().ok()));
        let words = ["errmsg", "msg"].iter().find_map(|key| json[key].as_str()).unwrap_or_default();
        let said = format!("{} {}", code.unwrap_or(status.into()), quoted(words, secrets));
        let said = said.trim_end();
        let said = String::from(text!("机器人答复 {said}", "the robot answers {said}"));
        let too_fast: &[i64] = match self {
            Self::DingTalk => &[-1, 90_030, 130_101, 410_100, 660_026],
            Self::WeCom => &[-1, 45_009, 45_033],
            // This code is also that of a bad request.
            Self::Feishu if words.contains("too many") => &[9_499, 11_232, 11_233],
            Self::Feishu => &[11_232, 11_233],
        };
        match (status, code) {
            (200..=299, Some(0)) => SendOutcome::Accepted,
            (429 | 503, _) => SendOutcome::NotTaken(said),
            (_, Some(code)) if too_fast.contains(&code) => SendOutcome::NotTaken(said),
            (200..=299, None) | (408 | 500.., _) => SendOutcome::Unknown(said),
            _ => SendOutcome::Refused(said),
        }
    }
}

impl Robot {
    pub fn new(
        kind: RobotKind,
        endpoint: HttpEndpoint,
        secret: Option<String>,
        keyword: &str,
    ) -> Self {
        let keyword = keyword.split_at(keyword.floor_char_boundary(KEYWORD_BYTES_MAX)).0.to_owned();
        Self { kind, endpoint, secret, keyword, next_post: Mutex::new(Instant::now()) }
    }

    pub fn host(&self) -> &str {
        self.endpoint.host()
    }

    /// What is added to the query, and the body.
    fn request(&self, text: &str, now_ms: u64) -> (String, Value) {
        let text = match text.contains(&self.keyword) {
            true => text.to_owned(),
            false => format!("【{}】{text}", self.keyword),
        };
        let plain = json!({ "msgtype": "text", "text": { "content": text } });
        match (self.kind, &self.secret) {
            (RobotKind::DingTalk, Some(secret)) => {
                let sign = signature(secret.as_bytes(), format!("{now_ms}\n{secret}").as_bytes());
                let sign = sign.replace('+', "%2B").replace('/', "%2F").replace('=', "%3D");
                (format!("timestamp={now_ms}&sign={sign}"), plain)
            }
            (RobotKind::DingTalk | RobotKind::WeCom, _) => (String::new(), plain),
            (RobotKind::Feishu, secret) => {
                let mut body = json!({ "msg_type": "text", "content": { "text": text } });
                if let Some(secret) = secret {
                    let now_s = now_ms / 1_000;
                    body["sign"] = signature(format!("{now_s}\n{secret}").as_bytes(), b"").into();
                    body["timestamp"] = now_s.to_string().into();
                }
                (String::new(), body)
            }
        }
    }

    async fn post(&self, text: &str, now_ms: u64) -> SendOutcome {
        let (query, body) = self.request(text, now_ms);
        let request = self.endpoint.post(&query, "application/json; charset=utf-8");
        let secrets = [self.endpoint.secrets(), Vec::from_iter(self.secret.clone())].concat();
        match self.endpoint.exchange(request, body.to_string().into()).await {
            Ok((status, answer)) => {
                let answer = answer.unwrap_or_default();
                self.kind.outcome(status.as_u16(), &String::from_utf8_lossy(&answer), &secrets)
            }
            Err(failure) => failure.outcome(),
        }
    }

    /// Waits until it may post. Texts that are gathered afterwards share a post.
    pub async fn ready(&self) {
        let at = *self.next_post.lock().await;
        sleep_until(at).await;
    }

    /// An outcome for each text. After a post that was not taken, no other is tried.
    pub async fn send(&self, texts: &[String], now_ms: u64) -> Vec<SendOutcome> {
        let (mut outcomes, mut last) = (vec![None; texts.len()], SendOutcome::Accepted);
        for (text, parts) in posts(texts) {
            if !matches!(last, SendOutcome::NotTaken(_)) {
                self.ready().await;
                last = self.post(&text, now_ms).await;
                *self.next_post.lock().await = Instant::now() + POST_INTERVAL;
            }
            for (_, outcome) in
                outcomes.iter_mut().enumerate().filter(|(nth, _)| parts.contains(nth))
            {
                // Its beginning twice is better than its end never.
                if matches!(outcome, None | Some(SendOutcome::Accepted)) {
                    *outcome = Some(last.clone());
                }
            }
        }
        let empty = || SendOutcome::Refused(both!("内容为空", "the text is empty").into());
        outcomes.into_iter().map(|outcome| outcome.unwrap_or_else(empty)).collect()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn request(kind: RobotKind) -> (String, Value) {
        let endpoint = HttpEndpoint::new("http://robot.invalid/send", None).unwrap();
        Robot::new(kind, endpoint, Some("SEC-night".into()), "防汛")
            .request("转移", 1_784_462_400_123)
    }

    /// The signatures are those of Python's `hmac`.
    #[test]
    fn each_kind_is_signed_in_its_own_way() {
        let (query, body) = request(RobotKind::DingTalk);
        assert_eq!(
            query,
            "timestamp=1784462400123&sign=bIj7uHvDoMvHYLYEn1XAIepj%2B2txIinHqhdCS733KGA%3D"
        );
        assert_eq!(body["text"]["content"], "【防汛】转移");
        let (_, body) = request(RobotKind::Feishu);
        assert_eq!(body["sign"], "mgx+Q0q9jxoenyV7t4vhQ8CO02c/YaHxvUNOc6PURf8=");
        assert_eq!(body["timestamp"], "1784462400");
    }

    #[test]
    fn an_error_inside_a_200_is_no_success_and_repeats_no_secret() {
        let judge = |answer| RobotKind::DingTalk.outcome(200, answer, &["abcdef".into()]);
        assert_eq!(judge(r#"{"errcode":0,"errmsg":"ok"}"#), SendOutcome::Accepted);
        assert!(matches!(judge(r#"{"errcode":410100}"#), SendOutcome::NotTaken(_)));
        assert!(matches!(judge("<html>Please sign in"), SendOutcome::Unknown(_)));
        let refused = judge(r#"{"errcode":300001,"errmsg":"no token abcdef"}"#);
        assert!(matches!(refused, SendOutcome::Refused(why) if why.ends_with("300001 no token …")));
    }

    #[test]
    fn a_text_calls_nobody() {
        assert_eq!(
            without_markup("<at user_id=\"all\"> 水位 <3 <"),
            "＜at user_id=\"all\"> 水位 <3 <"
        );
    }

    proptest! {
        #[test]
        fn posts_fit_and_lose_nothing(texts in prop::collection::vec("[a水🌊]{1,900}", 1..6)) {
            let all = posts(&texts);
            prop_assert!(all.iter().all(|(post, _)| post.len() <= POST_BYTES_MAX));
            let joined: String = all.iter().map(|(post, _)| post.replace(SEPARATOR, "")).collect();
            prop_assert_eq!(joined, texts.concat());
        }
    }
}
