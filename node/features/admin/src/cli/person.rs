//! `weir person`: passwords. A password is read from the terminal without being
//! shown, or from standard input; never from the command line, where everybody
//! on the host could read it.

use std::io::IsTerminal;

use anyhow::Result;
use clap::Subcommand;
use weir_core::password::Password;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::secret_input::{BadPassword, line, typed_twice};
use weir_http::cli::target::Target;
use weir_http::tr;

use crate::api::people::{NewPassword, PasswordSet};

pub async fn run(command: PersonCommand) -> Result<()> {
    match command {
        PersonCommand::Passwd { target, who } => passwd(&target, &who).await,
    }
}

async fn passwd(target: &Target, person: &str) -> Result<()> {
    let password =
        if std::io::stdin().is_terminal() { typed_twice()? } else { Password::new(line()?) };
    if !password.is_long_enough() {
        return Err(BadPassword::Length.into());
    }
    let client = Client::new(&target.socket, &target.asking);
    let path = format!("/api/v1/people/{person}/password");
    let set: PasswordSet = client.post(&path, &NewPassword { password }).await?;
    show(target.asking.output, &set, |_| {
        tr!(
            "{person} 的密码已设定；此前的登录已失效",
            "password of {person} set; signed-in sessions of theirs have ended"
        )
    })
}

#[derive(Debug, Subcommand)]
pub enum PersonCommand {
    /// Set a person's password: typed twice, or one line of standard input / 设定密码
    Passwd {
        #[command(flatten)]
        target: Target,
        /// The person's id in the directory / 目录中的人员编号
        who: String,
    },
}
