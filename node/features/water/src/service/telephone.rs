//! Readings by telephone: a caller hears what a station reads, or types in a level, which is read
//! back before it counts.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use weir_core::clock_and_random;
use weir_core::ports::DialInService;
use weir_core::sounds::Sounds;
use weir_dispatch::water::{Mark, Reading, ReadingSource};
use weir_gauges::civil_time::CivilTime;
use weir_media::ivr::{IvrCall, IvrEvent, IvrSession};
use weir_model::both;
use weir_model::directory::{Action, Amount, Element, Keyword, StarCode, Station};
use weir_model::id::{PersonId, StationId, WallMs};

use super::Water;

const KEY_TIMEOUT: Duration = Duration::from_secs(8);
const KEYS_MAX: usize = 12;
const TRIES_MAX: usize = 3;
const SPOKEN: [(Element, &str); 5] = [
    (Element::Level, "米"),
    (Element::Flow, "立方米每秒"),
    (Element::Inflow, "立方米每秒"),
    (Element::Outflow, "立方米每秒"),
    (Element::RainToday, "毫米"),
];
const WHICH: &str = "请输入测站号，以井号键结束。Type the station's number, then the hash key.";
const NO_STATION: &str = "没有这个测站。There is no such station.";
const NOT_ALLOWED: &str = "您无权录入该站的数据。You may not enter readings of this station.";
const NOT_A_LEVEL: &str = "这不是水位。That is no level.";
const STORED: &str = "已记录。It is recorded.";
const NOT_STORED: &str = "未记录，请用其他方式报告。It is not recorded. Report it by other means.";
const NOBODYS: &str = both!(
    "本话机不属于任何人，不能录入水位",
    "this telephone is nobody's, so it enters no readings"
);

pub(crate) struct ReadingDialogue<'a> {
    pub(crate) water: &'a Water,
    pub(crate) sounds: &'a Sounds,
    pub(crate) session: &'a mut IvrSession,
}

/// Levels are read with their centimetres: 136.50.
fn spoken(element: Element, value: Amount) -> String {
    let sign = if value < Amount::ZERO { "负" } else { "" };
    match element.is_level() {
        true => format!("{sign}{:.2}", value.to_f64().abs()),
        false => format!("{sign}{}", Amount::from_thousandths(value.thousandths().abs())),
    }
}

fn sentence(station: &Station, latest: &[Reading], now: WallMs) -> String {
    let told = SPOKEN.iter().filter_map(|(element, unit)| {
        Some((latest.iter().find(|one| one.element == *element)?, unit))
    });
    let (mut text, mut said_at) = (format!("{}。", station.name), None);
    for (reading, unit) in told {
        if said_at.replace(reading.at) != Some(reading.at) {
            let (_, [month, day, hour, minute, _]) =
                CivilTime::of(reading.at, station.utc_offset_seconds()).fields();
            if now.since(reading.at) > u64::from(station.stale_after_s) * 1_000 {
                text += &format!("以下不是最新数据。{month}月{day}日");
            }
            text += &format!("{hour}时{minute}分，");
        }
        text +=
            &format!("{}{}{unit}。", reading.element.zh(), spoken(reading.element, reading.value));
    }
    if said_at.is_some() { text } else { text + "暂无数据。There are no readings." }
}

/// Reads readings out (`*25`) and takes them from the keypad (`*26`).
pub struct ReadingsByTelephone {
    pub water: Arc<Water>,
    pub sounds: Arc<Sounds>,
}

impl DialInService for ReadingsByTelephone {
    fn answer(&self, code: StarCode, call: IvrCall) -> BoxFuture<'_, ()> {
        Box::pin(answer(&self.water, &self.sounds, code, call))
    }

    fn continue_from_menu<'a>(&'a self, session: &'a mut IvrSession) -> BoxFuture<'a, ()> {
        let mut dialogue = ReadingDialogue { water: &self.water, sounds: &self.sounds, session };
        Box::pin(async move {
            dialogue.read_out(None).await;
        })
    }
}

async fn answer(water: &Water, sounds: &Sounds, code: StarCode, call: IvrCall) {
    let who = water.directory().person_at(&call.from).map(|person| person.id.clone());
    if matches!(code, StarCode::TypeReading(_)) && who.is_none() {
        return call.refuse(403, NOBODYS);
    }
    let Some(mut session) = call.answer() else { return };
    let mut dialogue = ReadingDialogue { water, sounds, session: &mut session };
    match (code, who) {
        (StarCode::TypeReading(typed), Some(who)) => dialogue.enter(typed, who).await,
        (StarCode::HearReading(typed), _) => dialogue.read_out(typed).await,
        _ => None,
    };
}

/// Each step returns `None` when the call is over.
impl ReadingDialogue<'_> {
    /// A key ends it, and is left for what comes next.
    async fn say(&mut self, text: &str) -> Option<()> {
        let agreed = self.water.sites.agreed.borrow().state.clone();
        let sound = self.session.wait_for(self.sounds.sentence(&agreed, text.to_owned())).await??;
        self.session.play_until_key(&sound).await.then_some(())
    }

    async fn key(&mut self) -> Option<Option<char>> {
        match self.session.key(KEY_TIMEOUT).await {
            IvrEvent::Key(key) => Some(Some(key)),
            IvrEvent::Finished | IvrEvent::Silence => Some(None),
            IvrEvent::HungUp => None,
        }
    }

    /// Until `#` or a pause.
    async fn ask(&mut self, question: &str) -> Option<String> {
        self.say(question).await?;
        let mut keys = String::new();
        while let Some(key) = self.key().await?.filter(|key| *key != '#' && keys.len() < KEYS_MAX) {
            keys.push(key);
        }
        Some(keys)
    }

    /// Where the node has only one, nobody is asked.
    async fn station(&mut self, mut typed: Option<String>) -> Option<(StationId, Station)> {
        let book = self.water.book();
        let held: Vec<_> = book.iter().filter(|(_, station)| self.water.holds(station)).collect();
        if let ([(id, station)], None) = (held.as_slice(), &typed) {
            return Some(((*id).clone(), (*station).clone()));
        }
        for _ in 0..TRIES_MAX {
            let keys = match typed.take() {
                Some(keys) => keys,
                None => self.ask(WHICH).await?,
            };
            let by_dial = held.iter().filter(|(_, station)| station.dial.as_ref() == Some(&keys));
            let by_code = held
                .iter()
                .filter(|(id, station)| [id.as_str(), station.code(id.as_str())].contains(&&*keys));
            let mut found: Vec<_> = by_dial.chain(by_code).collect();
            found.dedup_by_key(|(id, _)| *id);
            // Where stations share a number, the one at the caller's own site is meant.
            if found.len() > 1 {
                found.retain(|(_, station)| self.water.receives(station));
            }
            if let [(id, station)] = found.as_slice() {
                return Some(((*id).clone(), (*station).clone()));
            }
            self.say(NO_STATION).await?;
        }
        None
    }

    /// Twice, for whoever writes it down.
    pub(crate) async fn read_out(&mut self, typed: Option<String>) -> Option<()> {
        let (id, station) = self.station(typed).await?;
        let status = self.water.state().statuses.get(&id).cloned().unwrap_or_default();
        let text = sentence(&station, &status.latest, clock_and_random::wall());
        self.say(&text).await?;
        self.say(&text).await
    }

    async fn enter(&mut self, typed: Option<String>, who: PersonId) -> Option<()> {
        let ((id, station), water) = (self.station(typed).await?, self.water);
        if station
            .sites()
            .all(|site| water.directory().best_role(&who, Action::Page, site).is_err())
        {
            return self.say(NOT_ALLOWED).await;
        }
        let question = format!(
            "请输入{}的水位，星号键为小数点，以井号键结束。Type the level in metres, with star for the point, then hash.",
            station.name
        );
        for _ in 0..TRIES_MAX {
            let level = self.ask(&question).await?.replace('*', ".").parse::<Amount>().ok();
            let reading = level.map(|level| Reading {
                by: Some(who.clone()),
                ..Reading::new(
                    Element::Level,
                    clock_and_random::wall(),
                    level,
                    ReadingSource::Telephone,
                )
            });
            let mark = match &reading {
                Some(reading) => {
                    water.mark_of((&id, &station), reading).await.unwrap_or(Mark::Good)
                }
                None => Mark::Range,
            };
            let Some(reading) = reading.filter(|_| mark != Mark::Range) else {
                self.say(NOT_A_LEVEL).await?;
                continue;
            };
            let doubt =
                if mark == Mark::Jump { "与上次数据相差很大，请核对。" } else { "" };
            let level = spoken(Element::Level, reading.value);
            self.say(&format!(
                "水位{level}米。{doubt}确认请按1，重输请按2。Press 1 to confirm, 2 to type again."
            ))
            .await?;
            if self.key().await? == Some('1') {
                let taken = water.take((&id, &station), vec![reading], true).await;
                let is_stored = taken.is_ok() && water.store.sync().await.is_ok();
                return self.say(if is_stored { STORED } else { NOT_STORED }).await;
            }
        }
        self.say(NOT_STORED).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_is_read_with_its_time_and_its_centimetres_and_an_old_one_with_a_warning() {
        // 2026-07-19 21:30 in Beijing.
        let (at, station) =
            (WallMs(1_784_467_800_000), Station { name: "龙潭水库".into(), ..Station::default() });
        let latest =
            [Reading::new(Element::Level, at, Amount::from_f64(136.5), ReadingSource::Station)];
        assert_eq!(sentence(&station, &latest, at), "龙潭水库。21时30分，水位136.50米。");
        let later = sentence(&station, &latest, at.plus_ms(86_400_000));
        assert_eq!(later, "龙潭水库。以下不是最新数据。7月19日21时30分，水位136.50米。");
    }
}
