//! A live picture, from the platform's INVITE to its BYE.

use std::f64::consts::TAU;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::{CancellationToken, DropGuard};
use weir_fakes::gb::locked;
use weir_fakes::gb::media::{Port, Sdp, Way};
use weir_fakes::gb::message::Sip;
use weir_fakes::sip::dice::Dice;
use weir_fakes::sip::g711;
use weir_fakes::sip::message::user;
use weir_fakes::sip::sdp::Codec;

use crate::picture::{Encoder, FPS, Scene};
use crate::program_stream::Packer;
use crate::{Device, Quirk};

const KEY_INTERVAL_FRAMES: u32 = 2 * FPS;
const SOUND_PACKET_SAMPLES: u32 = 160;

/// Its media end when it is dropped.
pub(crate) struct Session {
    pub(crate) channel: String,
    pub(crate) acknowledged: CancellationToken,
    pub(crate) _ending: DropGuard,
}

struct Stream {
    channel: String,
    to: SocketAddr,
    ssrc: u32,
    is_second: bool,
}

impl Device {
    /// Returns what tells of the session's ACK, and of its end.
    pub(crate) fn open_session(&self, call_id: &str, channel: &str) -> [CancellationToken; 2] {
        let (acknowledged, ended) = (CancellationToken::new(), CancellationToken::new());
        let session = Session {
            channel: channel.to_owned(),
            acknowledged: acknowledged.clone(),
            _ending: ended.clone().drop_guard(),
        };
        locked(&self.state).sessions.insert(call_id.to_owned(), session);
        [acknowledged, ended]
    }

    pub(crate) async fn take_invite(self: &Arc<Self>, request: &Sip, tag: &str) -> Result<Sip> {
        let (channel, offer) = (user(request.target()).to_owned(), Sdp::read(&request.body));
        ensure!(request.get("Subject").starts_with(&format!("{channel}:")), "Subject");
        ensure!(!request.get("Contact").is_empty(), "no Contact");
        ensure!(offer.after("s=") == Some("Play") && offer.after("a=recvonly").is_some(), "s=, a=");
        ensure!(offer.after("a=rtpmap:96 ") == Some("PS/90000"), "no PS is offered");
        let y = offer.after("y=").filter(|y| y.len() == 10 && y.starts_with('0')).context("y=")?;
        let way = offer.way()?.opposite();
        let is_second = ["a=streamnumber:1", "a=streamprofile:1"].map(|it| offer.after(it));
        let is_second = is_second.iter().any(Option::is_some);
        let code = match locked(&self.state).heads.contains_key(&channel) {
            false => 404,
            true if way != Way::Udp && self.has(Quirk::UdpOnly) => 488,
            true => 200,
        };
        let seen =
            json!({ "channel": channel, "by": way.name(), "second": is_second, "code": code });
        self.agent.note("invited", seen);
        if code != 200 {
            return Ok(request.response(code, tag));
        }
        let port = Port::open(self.agent.address().ip(), way).await?;
        let head = port.describe(&channel, "video", "96")?;
        // Hikvision names a role even over UDP, and tells the password.
        let role = if way == Way::Udp { "a=setup:active\r\n" } else { "" };
        let answer = format!(
            "{head}{role}a=sendonly\r\na=rtpmap:96 PS/90000\r\na=username:{}\r\n\
             a=password:{}\r\na=filesize:0\r\ny={y}\r\nf=\r\n",
            self.agent.id, self.password
        );
        let ssrc = if self.has(Quirk::OwnSsrc) { self.agent.token().parse()? } else { y.parse()? };
        let stream = Stream { channel, to: offer.address()?, ssrc, is_second };
        let [acknowledged, ended] = self.open_session(request.get("Call-ID"), &stream.channel);
        let device = self.clone();
        self.agent.begin(async move {
            let sending = async {
                acknowledged.cancelled().await;
                device.send_stream(port, stream).await
            };
            ended.run_until_cancelled(sending).await.unwrap_or(Ok(()))
        });
        let ok = request.response(200, tag).with("Contact", self.agent.contact());
        Ok(ok.carrying("application/sdp", answer))
    }

    pub(crate) fn take_ack(&self, call_id: &str) {
        if let Some(session) = locked(&self.state).sessions.get(call_id) {
            session.acknowledged.cancel();
        }
    }

    pub(crate) fn take_bye(&self, call_id: &str) -> Result<()> {
        let session = locked(&self.state).sessions.remove(call_id).context("no such session")?;
        self.agent.note("bye", json!({ "channel": session.channel }));
        Ok(())
    }

    async fn send_stream(&self, port: Port, stream: Stream) -> Result<()> {
        let Stream { channel, to, ssrc, is_second } = stream;
        let mut media = port.join(to).await?;
        self.agent.note("streams", json!({ "channel": channel }));
        let (mut encoder, mut noise) = (Encoder::new(is_second), Dice::new(1, &channel));
        let mut packer = Packer::new(ssrc, !self.film.is_empty(), self.has(Quirk::PrivatePackets));
        let mut frames = interval(Duration::from_secs(1) / FPS);
        frames.set_missed_tick_behavior(MissedTickBehavior::Burst);
        for nth in 0_u32.. {
            frames.tick().await;
            let (at, is_owed, is_garbled) = {
                let mut state = locked(&self.state);
                let at = state.heads.get(&channel).context("the channel is gone")?.at();
                (at, state.keys_owed.remove(&channel), state.garbled.contains(&channel))
            };
            let frame = match self.film.get(nth as usize % self.film.len().max(1)) {
                Some(frame) => frame.clone(),
                None => {
                    let scene = Scene { colour: &self.colour, at, is_lit: nth % FPS < FPS / 2 };
                    encoder.frame(&scene, is_owed || nth % KEY_INTERVAL_FRAMES == 0)
                }
            };
            for mut packet in packer.pack(nth, &frame, &self.tone(nth)) {
                if is_garbled {
                    packet[12..].fill_with(|| noise.between(0..=255) as u8);
                }
                media.send(&packet).await?;
            }
        }
        Ok(())
    }

    /// The A-law packets that go with one frame.
    fn tone(&self, frame: u32) -> Vec<Vec<u8>> {
        let (first, count) = (frame % FPS * 8_000 / FPS, 8_000 / FPS);
        let sample = |nth: u32| ((f64::from(nth) * self.hz * TAU / 8e3).sin() * 6e3) as i16;
        let samples: Vec<i16> = (first..first + count).map(sample).collect();
        let packets = samples.chunks(SOUND_PACKET_SAMPLES as usize);
        packets.filter_map(|packet| g711::encode(Codec::Pcma, packet)).collect()
    }
}
