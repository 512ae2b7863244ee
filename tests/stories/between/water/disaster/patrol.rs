//! A team on the dyke: its field link, its schedule, and a danger with a photograph. The mobile
//! speaks to the site's own guests' routes.

use anyhow::{Context, Result, ensure};
use hyper::{Method, StatusCode};
use serde_json::json;
use weir_tests::browser::Browser;

use super::super::{list, text};
use super::stage::Stage;

const CAPTION: &str = "a boil at the foot of the dyke";

pub(super) struct Team {
    link: String,
    token: String,
}

impl Team {
    pub(super) async fn set_out(stage: &mut Stage) -> Result<Self> {
        let site = stage.site.id;
        let issue = format!("field issue {site} 东堤一组 --way wifi --origin https://site.example");
        let issued = stage.run(&issue).await?;
        let (link, address) = (text(&issued["id"])?, text(&issued["url"])?);
        let token = address.split_once('#').context("no token")?.1.to_owned();
        stage
            .run(&format!("patrol set {site} 东堤 --link {link} --every 600 --leader head"))
            .await?;
        let team = Self { link, token };
        team.delivers(stage).await?;
        Ok(team)
    }

    async fn put(&self, stage: &mut Stage, rest: &str, body: Vec<u8>) -> Result<StatusCode> {
        let node = stage.basin.sites.cluster.node(stage.site.node)?;
        let mobile = Browser::open(node.ports.https, &node.data().join("https/cert.pem"))?;
        let path = format!("/g/{}/field/reports/{:032x}{rest}", stage.site.id, 1);
        Ok(mobile.with_token(&self.token).send(Method::PUT, &path, body.into()).await?.status)
    }

    async fn put_words(&self, stage: &mut Stage) -> Result<StatusCode> {
        let words = json!({ "danger": "seepage", "section": "东堤", "photos": 1 });
        self.put(stage, "", words.to_string().into()).await
    }

    /// Always the same report, as from a mobile that has missed the answer.
    pub(super) async fn delivers(&self, stage: &mut Stage) -> Result<()> {
        let photograph = [&[0xFF, 0xD8, 0xFF], CAPTION.as_bytes()].concat();
        let answers =
            [self.put_words(stage).await?, self.put(stage, "/photos/0", photograph).await?];
        ensure!(answers.iter().all(StatusCode::is_success), "it is answered {answers:?}");
        Ok(())
    }

    /// After a lost disk the mobile is told to try again, until a person has confirmed its link.
    pub(super) async fn is_confirmed(&self, stage: &mut Stage) -> Result<()> {
        let answer = self.put_words(stage).await?;
        ensure!(answer == StatusCode::SERVICE_UNAVAILABLE, "it is answered {answer}");
        stage.run(&format!("recovery confirm {}", self.link)).await.map(drop)
    }
}

pub(super) async fn has_its_photograph(stage: &mut Stage) -> Result<()> {
    let all = stage.show("patrol reports").await?;
    let path = text(&list(&all["reports"]).first().context("no report")?["photos"][0])?;
    let (status, file) =
        stage.basin.sites.cluster.node(stage.site.node)?.api().plain(&path).await?;
    ensure!(status == StatusCode::OK && file.ends_with(CAPTION), "{status}: {file:.200}");
    Ok(())
}
