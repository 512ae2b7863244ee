//! Either a UsernameToken dated by the camera's own clock, or HTTP Digest; never the other.

use std::collections::HashMap;

use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use time::Duration;
use weir_fakes::gb::locked;
use weir_fakes::xml::Element;

use crate::{Camera, Request};

const REALM: &str = "IP Camera(F0001)";
const SECURITY: &str =
    "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd";
const CLOCK_ERROR_MAX_S: i64 = 5;
const PROOFS_MAX: usize = 1_024;

fn md5(text: &str) -> String {
    use md5::Digest;
    md5::Md5::digest(text).iter().map(|byte| format!("{byte:02x}")).collect()
}

fn sha1(bytes: &[u8]) -> String {
    use sha1::Digest;
    STANDARD.encode(sha1::Sha1::digest(bytes))
}

impl Camera {
    pub(crate) fn challenge(&self) -> String {
        let nonce = &self.nonce;
        format!("WWW-Authenticate: Digest qop=\"auth\", realm=\"{REALM}\", nonce=\"{nonce}\"\r\n")
    }

    pub(crate) fn admit(&self, request: &Request, xml: &Element) -> Result<()> {
        let proof = if self.wants_digest { self.digest(request)? } else { self.token(xml)? };
        let mut used = locked(&self.used_proofs);
        ensure!(!used.contains(&proof), "the proof was used before");
        used.truncate(PROOFS_MAX);
        used.insert(0, proof);
        Ok(())
    }

    fn digest(&self, request: &Request) -> Result<String> {
        let header = request.headers.get("authorization").context("no digest")?;
        let parts = header.trim_start_matches("Digest").split(',');
        let parts: HashMap<&str, &str> = parts.filter_map(|it| it.trim().split_once('=')).collect();
        let part = |name: &str| parts.get(name).map_or("", |value| value.trim_matches('"'));
        let who = md5(&format!("{}:{REALM}:{}", self.user, self.password));
        let (what, nonce) = (md5(&format!("POST:{}", request.path)), &self.nonce);
        let right = md5(&format!("{who}:{nonce}:{}:{}:auth:{what}", part("nc"), part("cnonce")));
        ensure!(part("response") == right, "wrong password");
        Ok(right)
    }

    fn token(&self, xml: &Element) -> Result<String> {
        let token = xml.at("Header/Security/UsernameToken").filter(|it| it.namespace == SECURITY);
        let token = token.context("no token")?;
        let created = token.text("Created");
        let is_now = (-CLOCK_ERROR_MAX_S..=CLOCK_ERROR_MAX_S).any(|error| {
            let at = self.now() + Duration::seconds(error);
            let (month, (hour, minute, second)) = (u8::from(at.month()), at.to_hms());
            let day = format!("{}-{month:02}-{:02}", at.year(), at.day());
            created.starts_with(&format!("{day}T{hour:02}:{minute:02}:{second:02}"))
        });
        ensure!(is_now, "wrong time");
        let nonce = STANDARD.decode(token.text("Nonce")).ok().context("no nonce")?;
        let right = sha1(&[&nonce, created.as_bytes(), self.password.as_bytes()].concat());
        let is_right = token.text("Username") == self.user && token.text("Password") == right;
        ensure!(is_right, "wrong password");
        Ok(right)
    }
}
