//! What the device does with the platform's requests.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde_json::json;
use tokio::time::sleep;
use weir_fakes::gb::agent::Dialog;
use weir_fakes::gb::message::Sip;
use weir_fakes::gb::{MANSCDP, document, fields, local_time, locked, read_document};
use weir_fakes::xml::Element;

use crate::Device;

impl Device {
    pub(crate) async fn answer(self: &Arc<Self>, request: &Sip, from: SocketAddr) {
        let (tag, call_id) = (self.agent.token(), request.get("Call-ID"));
        let ok = request.response(200, &tag);
        let response = match request.method() {
            "ACK" => return self.take_ack(call_id),
            "INVITE" => self.take_invite(request, &tag).await,
            "BYE" | "CANCEL" => self.take_bye(call_id).map(|()| ok),
            "MESSAGE" => self.take_message(request).map(|()| ok),
            "SUBSCRIBE" => self.take_subscription(request, ok),
            "OPTIONS" => Ok(ok),
            _ => Ok(request.response(405, &tag)),
        };
        let response = response.unwrap_or_else(|why| {
            self.agent.object(&format!("{}: {why:#}", request.start));
            request.response(400, &tag)
        });
        self.agent.respond(&response, from);
    }

    fn take_message(self: &Arc<Self>, request: &Sip) -> Result<()> {
        ensure!(request.get("Content-Type").eq_ignore_ascii_case(MANSCDP), "Content-Type");
        let xml = read_document(&request.body)?;
        let (command, sn, id) = (xml.text("CmdType"), xml.text("SN"), xml.text("DeviceID"));
        ensure!(sn.parse::<u32>().is_ok_and(|sn| sn > 0), "SN {sn:?}");
        self.agent.note("asked", json!({ "root": xml.name, "command": command, "channel": id }));
        let rest = match (xml.name.as_str(), command) {
            ("Response", _) => return Ok(()),
            ("Control", "DeviceControl") => return self.control(&xml),
            ("Notify", "Broadcast") => return self.take_broadcast(&xml),
            ("Query", "Catalog") => {
                self.agent.begin(self.clone().send_catalog(sn.to_owned()));
                return Ok(());
            }
            ("Query", "DeviceInfo") => fields(&[
                ("DeviceName", "闸区录像机"),
                ("Result", "OK"),
                ("Manufacturer", &self.maker),
                ("Model", "FAKE-1"),
                ("Firmware", "V1.0"),
                ("Channel", &locked(&self.state).heads.len().to_string()),
            ]),
            ("Query", "DeviceStatus") => {
                fields(&[("Result", "OK"), ("Online", "ONLINE"), ("Status", "OK")])
            }
            ("Query", "PresetQuery") => self.presets(id)?,
            (root, _) => bail!("{root} {command} is not known"),
        };
        let (device, body) = (self.clone(), document("Response", command, sn, id, &rest));
        self.agent.begin(async move { device.tell(body).await });
        Ok(())
    }

    fn presets(&self, channel: &str) -> Result<String> {
        let state = locked(&self.state);
        let presets = &state.heads.get(channel).context("no such channel")?.presets;
        let items = presets.iter().map(|(token, (name, _))| {
            format!("<Item>\r\n{}</Item>\r\n", fields(&[("PresetID", token), ("PresetName", name)]))
        });
        let items: String = items.collect();
        Ok(format!("<PresetList Num=\"{}\">\r\n{items}</PresetList>\r\n", presets.len()))
    }

    /// Like devices of 2016, it knows the key-frame command only as the standard misspells it.
    fn control(&self, xml: &Element) -> Result<()> {
        let (channel, mut state) = (xml.text("DeviceID"), locked(&self.state));
        if xml.text("IFameCmd") == "Send" {
            state.keys_owed.insert(channel.to_owned());
            self.agent.note("key_asked", json!({ "channel": channel }));
            return Ok(());
        }
        let head = state.heads.get_mut(channel).context("no such channel")?;
        let bytes = u64::from_str_radix(xml.text("PTZCmd"), 16).context("PTZCmd")?.to_be_bytes();
        let [0xa5, 0x0f, _, code, first, second, third, sum] = bytes else { bail!("no A50F") };
        let total: u32 = bytes[..7].iter().copied().map(u32::from).sum();
        ensure!(total % 256 == u32::from(sum), "the checksum of PTZCmd");
        let bit = |nth: u8| f64::from((code >> nth) & 1);
        let speed = [
            (bit(0) - bit(1)) * f64::from(first) / 255.0,
            (bit(3) - bit(2)) * f64::from(second) / 255.0,
            (bit(4) - bit(5)) * f64::from(third >> 4) / 15.0,
        ];
        let token = second.to_string();
        let (event, more) = match code {
            0..=0x3f => {
                head.turn(speed, Duration::MAX);
                (if code == 0 { "stopped" } else { "turns" }, json!(speed))
            }
            0x81 => {
                head.save(&token, &format!("预置点 {token}"));
                ("saved", json!(token))
            }
            0x82 if head.go_to(&token) => ("preset", json!(token)),
            _ => bail!("the command {code:#x} {second} cannot be done"),
        };
        self.agent.note(event, json!({ "channel": channel, "with": more, "at": head.at() }));
        Ok(())
    }

    fn take_subscription(self: &Arc<Self>, request: &Sip, ok: Sip) -> Result<Sip> {
        let (event, expires) = (request.get("Event"), request.get("Expires"));
        ensure!(!event.is_empty() && !request.get("Contact").is_empty(), "no Event or Contact");
        let ok = ok.with("Contact", self.agent.contact()).with("Expires", expires.parse::<u32>()?);
        if expires == "0" {
            let subscriptions = &mut locked(&self.state).subscriptions;
            subscriptions.retain(|_, (dialog, _)| dialog.call_id != request.get("Call-ID"));
            return Ok(ok);
        }
        let xml = read_document(&request.body)?;
        let command = xml.text("CmdType");
        self.agent.note("subscribed", json!({ "command": command }));
        let mut dialog = Dialog::accepted(request, &ok);
        let subscriptions = &mut locked(&self.state).subscriptions;
        let earlier = subscriptions.remove(command);
        dialog.sequence = earlier.as_ref().map_or(0, |(earlier, _)| earlier.sequence);
        subscriptions.insert(command.to_owned(), (dialog, event.to_owned()));
        if earlier.is_none() && command == "MobilePosition" {
            let interval = Duration::from_secs(xml.text("Interval").parse().unwrap_or(5).max(1));
            self.agent.begin(self.clone().report_positions(interval));
        }
        let result = fields(&[("Result", "OK")]);
        let body = document("Response", command, xml.text("SN"), &self.agent.id, &result);
        Ok(ok.with("Event", event).carrying(MANSCDP, body))
    }

    async fn report_positions(self: Arc<Self>, interval: Duration) -> Result<()> {
        let [longitude, latitude] = self.place[..] else { return Ok(()) };
        loop {
            let rest = fields(&[
                ("Time", &local_time()),
                ("Longitude", &longitude.to_string()),
                ("Latitude", &latitude.to_string()),
                ("Speed", "0.0"),
                ("Direction", "90.0"),
                ("Altitude", "31.0"),
            ]);
            let body = self.notice("MobilePosition", &self.agent.id, &rest);
            let request = match locked(&self.state).subscriptions.get_mut("MobilePosition") {
                Some((dialog, event)) => self.agent.request(dialog, "NOTIFY").with("Event", event),
                None => return Ok(()),
            };
            let request = request.with("Subscription-State", "active").carrying(MANSCDP, body);
            let code = self.agent.ask(&request, self.platform).await.ok().and_then(|it| it.code());
            self.agent.note("position", json!({ "code": code }));
            sleep(interval).await;
        }
    }
}
