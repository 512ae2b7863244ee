//! Puts every function to use at one site, and leaves each half done. It notes what people were
//! shown and given, for the judge.

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::time::timeout;
use weir_tests::people::{Dials, People};
use weir_tests::phones::Baresip;
use weir_tests::station::{Channel, Report, now_s};
use weir_tests::wait::eventually_every;

use super::super::super::copies::{LINE_PASSWORD, contents};
use super::super::super::recording::{ANSWERS, found, is_saved, talk};
use super::super::super::sites::{COMMANDER, HQ, LOOK, PATIENCE};
use super::super::super::type_secret;
use super::super::{list, text};
use super::judge::Remembered;
use super::meetings::Meetings;
use super::patrol::Team;
use super::stage::Stage;
use super::{has_active, is_broken};
use crate::fax::paper::{self, Bitmap};

pub(super) const DISPATCHER_HZ: u32 = 1_000;
pub(super) const SIGN_IN_CODE: &str = "2468";
pub(super) const WAITING_TEXT: &str = "今晚泄洪";
/// Each with its levels, ten minutes apart: the first crosses its limit, and the second jumps over
/// its limit, which is doubted.
const STATIONS: [(&str, [f64; 4]); 2] =
    [("0062310105", [338.7, 338.8, 338.9, 339.05]), ("0062310106", [71.0, 71.1, 71.2, 78.4])];

/// What is under way, by its ids.
pub(super) struct Scene {
    /// Signed for, and not yet carried out.
    pub(super) open_order: String,
    pub(super) spoken_order: String,
    pub(super) incident: String,
    pub(super) warning: String,
    pub(super) run: String,
    pub(super) talk_call: String,
    pub(super) waiting_message: String,
    pub(super) waiting_fax: String,
    pub(super) saved_recording: Value,
    pub(super) meetings: Meetings,
    /// The call that goes on, and the members of the talk call.
    pub(super) people: People,
    pub(super) team: Team,
    pub(super) remembered: Remembered,
}

impl Stage {
    /// One is done, one is signed for and one was spoken; returns the last two.
    async fn give_orders(&mut self) -> Result<(String, String)> {
        let ((gates, officer), basin) = (self.gates(), &mut self.basin);
        let done = basin.issue(&format!("{} --outflow 210", gates.id)).await?;
        let open = basin.issue(&format!("{} --outflow 260", gates.id)).await?;
        let declare = "response declare HQ III --approved-by chief --document 青汛5号";
        basin.run(&HQ, "drafter", declare).await?;
        let is_declared = |shown: &Value| !list(&shown["responses"]).is_empty();
        basin.until(&gates, &["response", "list"], is_declared).await?;
        for id in [&done, &open] {
            basin.until_order(&gates, id, "issued").await?;
        }
        if is_broken("early-cut") {
            basin.link("cut").await?;
        }
        for id in [&done, &open] {
            basin.run(&gates, officer, &format!("order sign-for {id}")).await?;
        }
        basin.run(&gates, officer, &format!("order report {done} --outflow 210")).await?;
        let spoken = format!(
            "order spoken {} --from HQ --speaker {COMMANDER} --outflow 400 --read-back",
            gates.id
        );
        let spoken = text(&basin.run(&gates, officer, &spoken).await?["id"])?;
        for (id, state) in [(&done, "done"), (&open, "signed_for"), (&spoken, "signed_for")] {
            basin.until_order(&self.site, id, state).await?;
        }
        Ok((open, spoken))
    }

    async fn let_the_water_rise(&mut self) -> Result<()> {
        let mut channel = Channel::tcp(self.basin.listens[self.site.id]).await?;
        for (station, levels) in STATIONS {
            for (minutes_ago, level) in [31, 21, 11, 1].into_iter().zip(levels) {
                channel.report(&Report::new(station, now_s() - minutes_ago * 60, level)).await?;
            }
        }
        self.run("alarm input seepage on").await?;
        let kinds = ["reading", "reading_doubted", "input"];
        let has_all = |shown: &Value| kinds.iter().all(|kind| has_active(shown, kind));
        self.until("alarm list", has_all).await.map(drop)
    }

    /// A station sends its next level as soon as its node is back.
    pub(super) async fn let_the_water_rise_on(&self) -> Result<()> {
        let report = Report::new(STATIONS[0].0, now_s(), 339.1);
        eventually_every(LOOK, "the next level is confirmed", PATIENCE * 2, async || {
            let mut channel = Channel::tcp(self.basin.listens[self.site.id]).await?;
            timeout(PATIENCE / 15, channel.report(&report)).await?
        })
        .await
    }

    /// Returns the incident.
    async fn keep_duty(&mut self) -> Result<String> {
        let planned = text(&self.show("duty show").await?["officers"][0]["planned"])?;
        self.run(&format!("duty replace {planned} drafter")).await?;
        self.run("duty write 县防办来电询问泄洪时间").await?;
        let open = format!("incident open 上湾村山洪 --site {}", self.site.id);
        let incident = text(&self.run(&open).await?["id"])?;
        self.run(&format!("incident lesson {incident} 沙袋备得太少")).await?;
        let assign = format!("incident assign {incident} 清点沙袋 --to drafter --due 2999-01-01");
        let action = text(&self.run(&assign).await?["id"])?;
        self.run(&format!("incident done {incident} {action} 已清点")).await?;
        self.run(&format!("incident assign {incident} 补足沙袋 --to drafter --due 2999-01-01"))
            .await?;
        eventually_every(LOOK, "a picture is taken", PATIENCE * 4, async || {
            self.run(&format!("incident picture {incident} gates")).await
        })
        .await?;
        Ok(incident)
    }

    async fn set_numbers_and_secrets(&mut self) -> Result<()> {
        self.show(&format!("telephone set {} --always {}", self.number(123), self.number(120)))
            .await?;
        self.show(&format!("telephone set {} --voicemail on", self.number(122))).await?;
        let (site, line, speaker) = (self.site, self.number(290), self.number(451));
        ensure!(
            self.basin.findings(&site).await?.contains(&"no-pin".into()),
            "doctor misses no PIN"
        );
        let sites = &mut self.basin.sites;
        type_secret(sites, &site, LINE_PASSWORD, &["trunk", "password", line]).await?;
        type_secret(sites, &site, "882061#", &["secret", "pin", speaker]).await
    }

    /// Somebody sets a sign-in code, leaves a message, and asks the hotline to call back.
    async fn use_a_telephone(&mut self) -> Result<Baresip> {
        let mut telephone = self.telephone(102).await?;
        telephone.dial(&format!("*10*{SIGN_IN_CODE}"))?;
        telephone.talks(PATIENCE).await?;
        telephone.hang_up()?;
        telephone.over(PATIENCE).await?;

        telephone.dial(self.number(122))?;
        telephone.talks(PATIENCE).await?;
        telephone.press('#')?;
        let drafts =
            self.basin.sites.cluster.node(self.site.node)?.disk().join("node/voicemail/drafts");
        eventually_every(LOOK, "two seconds are spoken", PATIENCE, async || {
            let bytes: usize = contents(&drafts).iter().map(Vec::len).sum();
            ensure!(bytes >= 16_000, "{bytes} bytes");
            Ok(())
        })
        .await?;
        telephone.hang_up()?;
        telephone.over(PATIENCE).await?;
        self.until("voicemail list", |shown| list(&shown["messages"]).len() == 1).await?;

        telephone.dial(self.number(800))?;
        telephone.talks(PATIENCE).await?;
        // The key counts once it has been offered.
        eventually_every(LOOK * 5, "a call back is owed", PATIENCE * 2, async || {
            telephone.press('1')?;
            let queues = self.show("queue list").await?;
            ensure!(queues["queues"][0]["figures"]["call_backs"] == 1, "{queues}");
            Ok(())
        })
        .await?;
        telephone.over(PATIENCE).await?;
        Ok(telephone)
    }

    /// The console calls a number, and they talk. `others` only answer.
    async fn call(&mut self, called: u16, others: &[u16]) -> Result<People> {
        let speakers = [("", self.number(110), DISPATCHER_HZ), ("", self.number(called), 1_550)];
        let others: Vec<_> = others.iter().map(|digits| self.number(*digits)).collect();
        let ([from, to], sites) = (speakers, &mut self.basin.sites);
        let mut cast = vec![
            sites.person(from.1, &[])?.speaking(from.2).dialling(Dials::to(to.1)),
            sites.person(to.1, ANSWERS)?.speaking(to.2),
        ];
        for number in others {
            cast.push(sites.person(number, ANSWERS)?);
        }
        let people = sites.gather(&format!("people-{called}"), &cast, &[]).await?;
        talk(&people, &speakers, 1_500).await?;
        Ok(people)
    }

    async fn record_a_call(&mut self) -> Result<Value> {
        let (people, called) = (self.call(120, &[]).await?, self.number(120));
        people.hang_up().await?;
        found(&mut self.basin.sites, &self.site, called, "the call is saved", is_saved(1)).await
    }

    /// A warning and the first step of a plan are sent, after the text of the alarm's plan. The
    /// plan then waits for an answer.
    async fn warn_and_start_a_plan(&mut self) -> Result<(String, String)> {
        let (site, basin) = (self.site, &mut self.basin);
        let warning = basin.warn(&site, "orange", None).await?;
        let run = basin.sites.start("P-30", &site).await?;
        self.sms.delivered("13900000009", 3, PATIENCE).await?;
        basin.sites.over(&site, &run, "first").await?;
        let is_sent =
            |all: &Value| list(&all["messages"]).iter().any(|one| one["counts"]["sent"] == 1);
        self.until("message list", is_sent).await?;
        Ok((warning, run))
    }

    /// Returns once all of it has reached another site.
    pub(super) async fn play_scene(&mut self) -> Result<Scene> {
        let (page, document) =
            (self.basin.sites.folder("in.tif"), self.basin.sites.folder("out.pdf"));
        std::fs::write(&page, paper::tiff(&[Bitmap::drawn(1, 96)], 196))?;
        std::fs::write(&document, paper::pdf(&[4]))?;
        let to = self.number(810);
        let sender = self.fax_machine(126, &["--send", &page.to_string_lossy(), "--to", to])?;
        let (open_order, spoken_order) = self.give_orders().await?;
        self.let_the_water_rise().await?;
        let incident = self.keep_duty().await?;
        let team = Team::set_out(self).await?;
        self.set_numbers_and_secrets().await?;
        let saved_recording = self.record_a_call().await?;
        let (telephone, number) = (self.use_a_telephone().await?, self.number(102));
        let meetings = Meetings::hold(self, telephone, number).await?;
        let (warning, run) = self.warn_and_start_a_plan().await?;
        ensure!(sender.says("ended", 0).await?["ok"] == true, "the fax has not come in");
        self.until("fax list", |shown| shown["faxes"][0]["state"] == "received").await?;

        let people = self.call(121, &[127, 128]).await?;
        let open = format!("talk open --name 抢险 {} {}", self.number(127), self.number(128));
        let talk_call = text(&self.run(&open).await?["id"])?;
        people.answered(self.number(127), PATIENCE).await.context("the talk call")?;
        self.run(&format!("emergency on {}", self.site.id)).await?;
        // Neither the gateway nor the fax machine is there.
        self.sms.stop()?;
        let send = format!("send {WAITING_TEXT} --to 13900000008");
        let waiting_message = self.basin.send(&self.site, &send).await?;
        let send = format!("fax send {} {}", self.number(125), document.display());
        let waiting_fax = text(&self.run(&send).await?["id"])?;

        let remembered = Remembered::of(self, &incident).await?;
        if !is_broken("early-cut") {
            self.has_reached_another_site().await?;
        }
        Ok(Scene {
            open_order,
            spoken_order,
            incident,
            warning,
            run,
            talk_call,
            waiting_message,
            waiting_fax,
            saved_recording,
            meetings,
            people,
            team,
            remembered,
        })
    }

    async fn has_reached_another_site(&mut self) -> Result<()> {
        for (station, [.., level]) in STATIONS {
            let has_it =
                |all: &Value| list(&all["readings"]).iter().any(|one| one["value"] == level);
            self.basin.until(&self.witness, &["reading", "list", station], has_it).await?;
        }
        // The newest file of all: a site that has not yet listed it says that nothing is single.
        let faxes = self.show("fax list").await?;
        let save = format!("fax save {}", text(&faxes["faxes"][0]["id"])?);
        let last = self.saved(&save, "saved").await?;
        let folder = self.basin.sites.cluster.node(self.witness.node)?.data().join("copies");
        eventually_every(LOOK, "the keeper has the last fax", PATIENCE * 2, async || {
            ensure!(contents(&folder).contains(&last), "it is not there");
            Ok(())
        })
        .await?;
        let is_copied =
            |all: &Value| all["single"] == Value::Array(vec![]) && all["single_settings"] == 0;
        self.until("copy list", is_copied).await?;
        self.basin.is_kept_elsewhere(&self.site).await
    }
}
