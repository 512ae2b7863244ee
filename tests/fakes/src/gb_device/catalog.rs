//! The catalogue, in pages as small as real devices make them.

use std::sync::Arc;

use anyhow::{Result, ensure};
use serde_json::json;
use weir_fakes::gb::{MANSCDP, document, fields, locked};

use crate::{Device, Quirk};

const PAGE_ITEMS: usize = 2;
const NAMES: [&str; 4] = ["坝顶球机", "溢洪道", "启闭机房", "进水口"];

impl Device {
    pub(crate) async fn send_catalog(self: Arc<Self>, sn: String) -> Result<()> {
        let channels: Vec<String> = locked(&self.state).heads.keys().cloned().collect();
        let mut pages: Vec<&[String]> = channels.chunks(PAGE_ITEMS).collect();
        if self.has(Quirk::ShuffledPages) && !pages.is_empty() {
            pages.reverse();
            pages.insert(0, pages[0]);
        }
        for page in pages {
            let items: String = page.iter().map(|channel| self.item(channel)).collect();
            let (total, count) = (channels.len(), page.len());
            let list = format!(
                "<SumNum>{total}</SumNum>\r\n<DeviceList Num=\"{count}\">\r\n\
                 {items}</DeviceList>\r\n"
            );
            let mut body = document("Response", "Catalog", &sn, &self.agent.id, &list);
            body.extend(self.has(Quirk::StrayEnd).then_some(0));
            let mut request = self.agent.request(&mut self.dialog(), "MESSAGE");
            if self.has(Quirk::ShortLength) {
                request = request.with("Content-Length", body.len() - 60);
            }
            let response = self.agent.ask(&request.carrying(MANSCDP, body), self.platform).await?;
            ensure!(response.code() == Some(200), "a page of the catalogue: {}", response.start);
        }
        self.agent.note("catalog_sent", json!({ "channels": channels.len() }));
        Ok(())
    }

    fn item(&self, channel: &str) -> String {
        let nth: usize = channel[15..].parse().unwrap_or(1);
        let address =
            if self.has(Quirk::RawAddress) { "?\x01<KP?<K?'@&f/<KL?" } else { "青峰水库" };
        let item = fields(&[
            ("DeviceID", channel),
            ("Name", &format!("{} {nth}", NAMES[(nth - 1) % NAMES.len()])),
            ("Manufacturer", &self.maker),
            ("Model", "IP Camera"),
            ("Owner", "Owner"),
            ("CivilCode", "CivilCode"),
            ("Address", address),
            ("Parental", "0"),
            ("ParentID", &self.agent.id),
            ("SafetyWay", "0"),
            ("RegisterWay", "1"),
            ("Secrecy", "0"),
            ("Status", "ON"),
        ]);
        let end = "</Item>\r\n".repeat(1 + usize::from(self.has(Quirk::StrayEnd)));
        format!("<Item>\r\n{item}<Info>\r\n<PTZType>1</PTZType>\r\n</Info>\r\n{end}")
    }
}
