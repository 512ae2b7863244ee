//! The keys that make the night worse, and better again.

use anyhow::{Context, Result, ensure};

use crate::hydrograph::SURGES_MAX;
use crate::place::{HQ1, HTTPS, LIAISON, OFFICER, PLACES, R3, R5, RC1, SMS_TEXT};
use crate::recipes::recipes;
use crate::stage::Stage;

pub(crate) const RAISE_WATER: char = 'w';
pub(crate) const KEYS: &str = "按键 Keys
  w  涨水；按三次，四站告警 / raise the water; three times for alarms at four stations
  c  切断或恢复云岭水库的卫星链路 / cut or restore Yunling's satellite link
  k  杀死领导节点，它稍后自动重启 / kill the leader; it is started again
  s  短信网关故障或恢复 / fail or restore the SMS gateways
  v  预案召开视频会商，并给出入会链接 / a plan opens a video meeting; you get a link to it
  m  更多可试的命令 / more to try, by command
  h  再次显示本页 / this page again
  q  结束，同 Ctrl-C / end, as Ctrl-C does";

/// What the keys have broken.
#[derive(Default)]
pub(crate) struct Switches {
    is_link_cut: bool,
    is_sms_down: bool,
}

impl Switches {
    /// Returns what happened, or `None` for a key without a meaning.
    pub(crate) async fn press(&mut self, stage: &mut Stage, key: char) -> Result<Option<String>> {
        Ok(Some(match key {
            RAISE_WATER => match stage.gauges.raise() {
                Some(surge) => format!("水位上涨 / the water rises ({surge}/{SURGES_MAX})"),
                None => "水位已到最高 / the water is at its highest".to_owned(),
            },
            'c' => self.switch_link(stage).await?.to_owned(),
            'k' => kill_leader(stage).await?,
            's' => self.switch_sms(stage).await?.to_owned(),
            'v' => crate::meeting::open(stage).await?,
            'm' => recipes(stage)?,
            _ => return Ok(None),
        }))
    }

    async fn switch_link(&mut self, stage: &Stage) -> Result<&'static str> {
        stage.nodes[R5].api().cut(!self.is_link_cut).await?;
        self.is_link_cut = !self.is_link_cut;
        Ok(match self.is_link_cut {
            true => "云岭链路已切断，15 秒内显示 / Yunling is cut off; it shows within 15 s",
            false => "云岭链路已恢复 / Yunling's link is back",
        })
    }

    /// Both gateways fail, because a site would hand its messages to headquarters.
    async fn switch_sms(&mut self, stage: &mut Stage) -> Result<&'static str> {
        self.is_sms_down = !self.is_sms_down;
        stage.outside.refuse_sms(self.is_sms_down)?;
        if !self.is_sms_down {
            stage.crew.message.sms.start_again().await?;
            return Ok(
                "短信网关已恢复，积压的短信随后发出 / SMS works again; waiting messages follow",
            );
        }
        stage.crew.message.sms.stop()?;
        // A node learns of the failure only when it has something to send.
        let words = ["message", "send", SMS_TEXT, "--to", LIAISON, "--as", OFFICER];
        stage.nodes[HQ1].ask(&words).await?;
        Ok(
            "短信网关故障，值班员的一条短信发不出去 / SMS has failed; a message of the officer waits",
        )
    }
}

async fn kill_leader(stage: &mut Stage) -> Result<String> {
    ensure!(
        [HQ1, RC1, R3].iter().all(|at| stage.nodes[*at].pid().is_some()),
        "请等上一个节点重启 / wait until the last one is back"
    );
    let name = stage.nodes[HQ1].api().status().await?.leader;
    let leader = stage.nodes.iter_mut().find(|node| Some(node.name()) == name.as_deref());
    let leader = leader.context("此刻没有领导节点 / nobody leads just now")?;
    leader.kill();
    let mut said = format!("已杀死领导节点 / the leader is killed: {}", leader.name());
    if leader.name() == PLACES[HQ1].name {
        said += &format!("\n另一个控制台 / another console: https://{}", PLACES[RC1].at(HTTPS));
    }
    Ok(said)
}
