//! The loudspeaker: after a broadcast's notice the device invites the platform, and listens.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use tokio::time::timeout;
use weir_fakes::gb::media::{Media, Port, Sdp, Way};
use weir_fakes::gb::{document, fields};
use weir_fakes::sip::g711::ALAW;
use weir_fakes::sip::rtp::Packet;
use weir_fakes::xml::Element;

use crate::{Device, Quirk};

const LATE_ACK_TIMEOUT: Duration = Duration::from_secs(8);
/// What was heard is written down twice a second.
const HEARD_SAMPLES: usize = 4_000;

impl Device {
    pub(crate) fn take_broadcast(self: &Arc<Self>, xml: &Element) -> Result<()> {
        let [sn, source, target] = ["SN", "SourceID", "TargetID"].map(|it| xml.text(it).to_owned());
        ensure!(source.len() == 20 && target.len() == 20, "SourceID or TargetID");
        let device = self.clone();
        self.agent.begin(async move {
            let result = fields(&[("Result", "OK")]);
            device.tell(document("Response", "Broadcast", &sn, &target, &result)).await?;
            device.fetch_sound(&source, &target).await
        });
        Ok(())
    }

    async fn fetch_sound(&self, source: &str, channel: &str) -> Result<()> {
        let agent = &self.agent;
        let way = if self.has(Quirk::TalkTcp) { Way::Connects } else { Way::Udp };
        let (format, map) =
            if self.has(Quirk::TalkPs) { (96, "PS/90000") } else { (8, "PCMA/8000") };
        let port = Port::open(agent.address().ip(), way).await?;
        let head = port.describe(&agent.id, "audio", &format.to_string())?;
        let rest = format!("a=recvonly\r\na=rtpmap:{format} {map}\r\ny=0000000033\r\n");
        let mut dialog = agent.dialog(source, agent.domain());
        let [_, ended] = self.open_session(&dialog.call_id, channel);
        let invite = agent
            .request(&mut dialog, "INVITE")
            .with("Contact", agent.contact())
            .with("Subject", format!("{source}:1,{channel}:2"))
            .carrying("application/sdp", format!("{head}{rest}f=v/////a/1/8/1\r\n"));
        let response = agent.ask(&invite, self.platform).await?;
        ensure!(response.code() == Some(200), "INVITE: {}", response.start);
        let answer = Sdp::read(&response.body);
        ensure!(answer.way()? == way.opposite(), "the answer's transport: {answer:?}");
        ensure!(answer.after("a=sendonly").is_some(), "the answer's direction: {answer:?}");
        dialog.to = response.get("To").to_owned();
        let ack = agent.request(&mut dialog, "ACK");
        if !self.has(Quirk::LateAck) {
            agent.send(&ack, self.platform);
        }
        let mut media = port.join(answer.address()?).await?;
        if self.has(Quirk::LateAck) {
            timeout(LATE_ACK_TIMEOUT, media.receive())
                .await
                .context("no sound after the 200")??;
            agent.send(&ack, self.platform);
        }
        agent.note("listens", json!({ "channel": channel, "by": way.name() }));
        ended.run_until_cancelled(self.listen(media, channel, format)).await.unwrap_or(Ok(()))
    }

    async fn listen(&self, mut media: Media, channel: &str, format: u8) -> Result<()> {
        let mut samples: Vec<i16> = Vec::new();
        while let Ok(bytes) = media.receive().await {
            let packet = Packet::read(&bytes).context("no RTP")?;
            ensure!(packet.payload_type == format, "payload type {}", packet.payload_type);
            let sound = if format == 8 { Some(packet.payload) } else { sound_in(packet.payload) };
            let sound = sound.context("no sound in the program stream")?;
            samples.extend(sound.iter().map(|code| ALAW[usize::from(*code)]));
            if samples.len() >= HEARD_SAMPLES {
                let rises = samples.windows(2).filter(|pair| pair[0] < 0 && pair[1] >= 0).count();
                let heard = json!({
                    "channel": channel,
                    "hz": rises * 8_000 / samples.len(),
                    "peak": samples.iter().max(),
                    "packet_ms": sound.len() / 8,
                });
                self.agent.note("heard", heard);
                samples.clear();
            }
        }
        Ok(())
    }
}

/// The payload of the first audio packet in a pack.
fn sound_in(pack: &[u8]) -> Option<&[u8]> {
    let packet = &pack[pack.windows(4).position(|four| four == [0, 0, 1, 0xc0])?..];
    let length = usize::from(u16::from_be_bytes([*packet.get(4)?, *packet.get(5)?]));
    packet.get(9 + usize::from(*packet.get(8)?)..6 + length)
}
