//! Watching a channel. The stream is kept as it came, for a decoder to judge.

use std::fs::File;
use std::io::Write;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::json;
use tokio::time::timeout;
use weir_fakes::gb::locked;
use weir_fakes::gb::media::{Media, Port, Sdp, Way};
use weir_fakes::sip::rtp::Packet;

use crate::Upper;

const REPORT_INTERVAL: Duration = Duration::from_millis(500);
const SILENCE_TIMEOUT: Duration = Duration::from_secs(15);
const FORMATS: &str = "a=rtpmap:96 PS/90000\r\na=rtpmap:98 H264/90000\r\n\
                       a=rtpmap:97 MPEG4/90000\r\na=rtpmap:99 H265/90000\r\n";

impl Upper {
    pub(crate) async fn watch(&self, channel: &str, way: Way) -> Result<()> {
        let (agent, (lower, to)) = (&self.agent, self.lower()?);
        let port = Port::open(agent.address().ip(), way).await?;
        let y = format!("0{}{:04}", &agent.id[3..8], agent.token().parse::<u32>()? % 10_000);
        let head = port.describe(&lower, "video", "96 97 98 99")?;
        let mut dialog = agent.dialog(channel, &to.to_string());
        let invite = agent
            .request(&mut dialog, "INVITE")
            .with("Contact", agent.contact())
            .with("Subject", format!("{channel}:{y},{}:0", agent.id))
            .carrying("APPLICATION/SDP", format!("{head}a=recvonly\r\n{FORMATS}y={y}\r\n"));
        let response = agent.ask(&invite, to).await?;
        agent.note("answered", json!({ "channel": channel, "code": response.code() }));
        dialog.to = response.get("To").to_owned();
        let mut ack = agent.request(&mut dialog, "ACK");
        if response.code() != Some(200) {
            // The ACK of a refusal belongs to the INVITE's transaction.
            ack.headers[0].1 = invite.get("Via").to_owned();
            agent.send(&ack, to);
            return Ok(());
        }
        agent.send(&ack, to);
        locked(&self.watched).insert(channel.to_owned(), dialog);
        let answer = Sdp::read(&response.body);
        let is_right = answer.way()? == way.opposite()
            && answer.after("y=") == Some(&y)
            && answer.after("a=rtpmap:96 ") == Some("PS/90000");
        ensure!(is_right, "the answer does not fit the offer: {answer:?}");
        self.keep(port.join(answer.address()?).await?, channel, y.parse()?).await
    }

    async fn keep(&self, mut media: Media, channel: &str, ssrc: u32) -> Result<()> {
        let mut file = File::create(self.folder.join(format!("{channel}.ps")))?;
        let (mut reported, mut next) = (Instant::now(), None);
        let (mut packs, mut maps, mut gaps) = (0, 0, 0);
        while let Ok(Ok(bytes)) = timeout(SILENCE_TIMEOUT, media.receive()).await {
            let packet = Packet::read(&bytes).context("no RTP")?;
            ensure!((packet.payload_type, packet.ssrc) == (96, ssrc), "payload type or SSRC");
            let has = |code: u8| packet.payload.windows(4).any(|four| four == [0, 0, 1, code]);
            packs += u32::from(packet.payload.starts_with(&[0, 0, 1, 0xba]));
            maps += u32::from(has(0xbc));
            gaps += u32::from(next.is_some_and(|next| next != packet.sequence));
            next = Some(packet.sequence.wrapping_add(1));
            file.write_all(packet.payload)?;
            if reported.elapsed() >= REPORT_INTERVAL {
                reported = Instant::now();
                let seen =
                    json!({ "channel": channel, "packs": packs, "maps": maps, "gaps": gaps });
                self.agent.note("media", seen);
            }
        }
        self.agent.note("media_ended", json!({ "channel": channel }));
        Ok(())
    }

    pub(crate) async fn hang_up(&self, channel: &str) -> Result<()> {
        let mut dialog = locked(&self.watched).remove(channel).context("it is not watched")?;
        let bye = self.agent.request(&mut dialog, "BYE");
        let code = self.agent.ask(&bye, self.lower()?.1).await?.code();
        self.agent.note("hung_up", json!({ "channel": channel, "code": code }));
        Ok(())
    }
}
