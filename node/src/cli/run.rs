//! How commands run and end. A command prints to standard output what was asked
//! for and nothing else; everything about the way there goes to standard error.

use std::path::Path;
use std::pin::Pin;

use anyhow::Context;
use weir_admin::cli::{apply, identity, node};
use weir_backup::cli::rejoin;
use weir_core::config::Config;
use weir_core::host::log_output::LogOutput;
use weir_core::host::ownership::Ownership;
use weir_http::cli::client::ClientError;
use weir_http::cli::secret_input;
use weir_http::tr;
use weir_model::bilingual::Language;
use weir_model::{Text, text};
use weir_plans::cli::plan;
use weir_transport::{CaError, FolderError, IdentityError, KeyError};

use crate::wiring::stop_signal::StopSignal;

/// 1: failed. 3: refused. 4: outcome unknown. 5: no node or no leader in reach.
/// (2 is a wrong command line.)
pub(crate) fn exit_code(error: &anyhow::Error) -> u8 {
    match error.downcast_ref::<ClientError>() {
        Some(ClientError::NoNode { .. } | ClientError::Forbidden { .. }) => 5,
        Some(ClientError::Silent(_)) => 4,
        Some(ClientError::Problem(problem)) => match problem.status {
            504 => 4,
            503 => 5,
            500 => 1,
            _ => 3,
        },
        Some(ClientError::Answer(_)) | None => {
            if let Some(not_joined) = error.downcast_ref::<identity::NotJoined>() {
                return not_joined.exit_code();
            }
            if let Some(not_done) = error.downcast_ref::<plan::NotDone>() {
                return not_done.exit_code();
            }
            let refused = error.is::<apply::Mistaken>()
                || error.is::<identity::BadToken>()
                || error.is::<identity::Unreachable>()
                || error.is::<secret_input::BadPassword>()
                || error.is::<rejoin::NotRejoined>()
                || node::is_refusal(error);
            if refused { 3 } else { 1 }
        }
    }
}

/// In both languages: those of the link say Chinese apart.
fn in_both(error: &(dyn std::error::Error + 'static)) -> Text {
    let zh = if let Some(error) = error.downcast_ref::<FolderError>() {
        error.zh()
    } else if let Some(error) = error.downcast_ref::<IdentityError>() {
        error.zh()
    } else if let Some(error) = error.downcast_ref::<CaError>() {
        error.zh()
    } else if let Some(error) = error.downcast_ref::<KeyError>() {
        error.zh().to_owned()
    } else {
        return Text::of(error);
    };
    text!("{zh}", "{error}")
}

/// The error and its causes, each said once.
pub(crate) fn story(error: &anyhow::Error, language: Option<Language>) -> String {
    let mut story = String::new();
    for cause in error.chain() {
        let part = match cause.downcast_ref() {
            // The node has chosen the language already.
            Some(ClientError::Problem(_)) => cause.to_string(),
            _ => in_both(cause).in_language(language).to_owned(),
        };
        if !story.contains(&part) {
            story += if story.is_empty() { "" } else { ": " };
            story += &part;
        }
    }
    story
}

/// Whoever reads our output may have seen enough, as `head` does: then the program ends, and
/// says nothing. `println!` would panic; a signal would also end what only speaks to `age`.
fn end_with_the_reader() {
    let otherwise = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        let message = panic.payload_as_str().unwrap_or_default();
        if let Some(why) = message.strip_prefix("failed printing to stdout: ") {
            if why.contains("Broken pipe") {
                std::process::exit(0);
            }
            eprintln!(
                "{}",
                tr!(["weir: ", ("输出未能写完", "the output could not be written"), ": {why}"])
            );
            std::process::exit(1);
        }
        otherwise(panic);
    }));
}

/// Runs a command that prints its answer and ends.
pub(super) fn ask(command: impl Future<Output = anyhow::Result<()>>) -> anyhow::Result<()> {
    block_on(Box::pin(command))
}

/// The box lets all commands share one copy of the runtime's code.
fn block_on(command: Pin<Box<dyn Future<Output = anyhow::Result<()>> + '_>>) -> anyhow::Result<()> {
    end_with_the_reader();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .context(text!("无法启动异步运行时", "cannot start the async runtime"))?;
    runtime.block_on(command)
}

/// Runs the node until it is told to stop.
pub(super) fn node(file: &Path) -> anyhow::Result<()> {
    start_logging();
    let config = Config::load(file)?;
    if let Some(trial) = &config.trial {
        let ahead_ms = trial.clock_ahead_s.saturating_mul(1000);
        weir_transport::live_off(ahead_ms, trial.clock_fast_permille);
    }
    let runtime = service_runtime()?;
    let _given_back = Ownership::of(&config.data);
    let stop = StopSignal::listen()?;
    runtime.block_on(crate::wiring::run(config, stop))
}

pub(super) fn service_runtime() -> anyhow::Result<tokio::runtime::Runtime> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    runtime.context(text!("无法启动异步运行时", "cannot start the async runtime"))
}

pub(super) fn media_worker() -> anyhow::Result<()> {
    weir_gstreamer::run();
    Ok(())
}

pub(super) fn unpack_worker() -> anyhow::Result<()> {
    Ok(weir_cameras::service::serve_unpacking()?)
}

pub(super) fn start_logging() {
    let filter = super::log_filter::parse(std::env::var("WEIR_LOG").ok().as_deref());
    tracing_subscriber::fmt().with_env_filter(filter).with_writer(LogOutput::detect()).init();
}
