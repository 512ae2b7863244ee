//! `weir secret`: passwords for devices, shown once to whoever sets them up.

use anyhow::Result;

use super::cluster::show;
use super::{person, trunk};
use crate::api::broadcasts::PinRequest;
use crate::api::secrets::{NewSecret, SecretsRequest};
use crate::cli::client::{Client, escaped};
use crate::cli::{SecretCommand, Target};

pub(super) async fn run(command: SecretCommand) -> Result<()> {
    match command {
        SecretCommand::Make { target, site, numbers } => {
            make(&target, SecretsRequest { site, numbers }).await
        }
        SecretCommand::Pin { target, number, remove } => pin(&target, &number, remove).await,
    }
}

async fn pin(target: &Target, number: &str, remove: bool) -> Result<()> {
    let pin = if remove { String::new() } else { person::of_a_device()? };
    anyhow::ensure!(
        remove || !pin.is_empty(),
        "PIN 为空，未作更改 / no PIN was given, nothing changed"
    );
    let client = Client::new(&target.socket, &target.asking);
    let path = format!("/api/v1/speakers/{}/pin", escaped(number));
    show(target.asking.output, &client.put_json(&path, &PinRequest { pin }).await?, trunk::saved)
}

async fn make(target: &Target, wanted: SecretsRequest) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let made: Vec<NewSecret> = client.post("/api/v1/secrets", &wanted).await?;
    show(target.asking.output, &made, |made| {
        let line = |one: &NewSecret| format!("{:<8} {}\n", one.number, one.password);
        match made.is_empty() {
            true => "全部设备已有密码；重设请写明号码 / every device has one; name the numbers to \
                     renew"
                .to_owned(),
            false => made.iter().map(line).collect(),
        }
    })
}
