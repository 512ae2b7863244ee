//! What each command does. A command prints to standard output what was asked
//! for and nothing else; everything about the way there goes to standard error.

use std::path::Path;

use anyhow::Context;
use tracing_subscriber::EnvFilter;
use weir_admin::cli::cluster::{self, BoardCommand, LinkCommand, TokenCommand};
use weir_admin::cli::{
    apply, directory, identity, kit, member, node, person, phone_book, rehearse, secret, upgrade,
};
use weir_backup::cli::{backup, copy, recovery, rejoin};
use weir_cameras::cli::camera;
use weir_core::config::Config;
use weir_core::host::log_output::LogOutput;
use weir_core::host::ownership::Ownership;
use weir_duty::cli::{alarm, duty};
use weir_exchange::cli::{call, conference, queue, talk, telephone, trunk, voicemail};
use weir_http::cli::client::ClientError;
use weir_http::cli::secret_input;
use weir_http::cli::values::Output;
use weir_incidents::cli::{incident, journal};
use weir_messages::cli::{fax, message};
use weir_model::cluster::decision::MemberRole;
use weir_orders::cli::{gate_order, response};
use weir_plans::cli::{plan, sound, voice};
use weir_recordings::cli::recording;
use weir_transport::{CaError, FolderError, IdentityError, KeyError};
use weir_water::cli::water;

use super::check::{self, ConfigCommand};
use super::{Args, Command, doctor, manual};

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
fn in_both(error: &(dyn std::error::Error + 'static)) -> String {
    let zh = if let Some(error) = error.downcast_ref::<FolderError>() {
        error.zh()
    } else if let Some(error) = error.downcast_ref::<IdentityError>() {
        error.zh()
    } else if let Some(error) = error.downcast_ref::<CaError>() {
        error.zh()
    } else if let Some(error) = error.downcast_ref::<KeyError>() {
        error.zh().to_owned()
    } else {
        return error.to_string();
    };
    format!("{zh} / {error}")
}

/// The error and its causes, each said once.
pub(crate) fn story(error: &anyhow::Error) -> String {
    let mut story = String::new();
    for part in error.chain().map(in_both) {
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
            eprintln!("weir: 输出未能写完 / the output could not be written: {why}");
            std::process::exit(1);
        }
        otherwise(panic);
    }));
}

pub(crate) fn run(args: Args) -> anyhow::Result<()> {
    if let Command::Run { config } = args.command {
        start_logging();
        let config = Config::load(&config.config)?;
        if let Some(trial) = &config.trial {
            let ahead_ms = trial.clock_ahead_s.saturating_mul(1000);
            weir_transport::live_off(ahead_ms, trial.clock_fast_permille);
        }
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .enable_all()
            .build()
            .context("无法启动异步运行时 / cannot start the async runtime")?;
        let _given_back = Ownership::of(&config.data);
        return runtime.block_on(crate::wiring::run(config));
    }
    if let Command::MediaWorker = args.command {
        weir_gstreamer::run();
        return Ok(());
    }
    if let Command::FaxWorker = args.command {
        return Ok(weir_fax::run()?);
    }
    if let Command::OdbcWorker = args.command {
        return Ok(weir_gauges::sl323::run_odbc_worker()?);
    }
    if let Command::SheetWorker = args.command {
        return weir_core::sheet_worker::run();
    }
    if let Command::Manual { folder } = args.command {
        return manual::write(&folder);
    }
    end_with_the_reader();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .context("无法启动异步运行时 / cannot start the async runtime")?;
    runtime.block_on(ask(args.command))
}

fn start_logging() {
    let filter = EnvFilter::try_from_env("WEIR_LOG")
        .unwrap_or_else(|_| EnvFilter::new("info,openraft=error,quinn=warn"));
    tracing_subscriber::fmt().with_env_filter(filter).with_writer(LogOutput::detect()).init();
}

async fn join(
    file: &Path,
    (token, role): (&str, MemberRole),
    keep_data: bool,
    output: Output,
) -> anyhow::Result<()> {
    let config = Config::load(file)?;
    let _given_back = Ownership::of(&config.data);
    match keep_data {
        true => rejoin::run(&config, token, role, output).await,
        false => identity::join(&config, token, role, output).await,
    }
}

async fn board(command: BoardCommand) -> anyhow::Result<()> {
    match command {
        BoardCommand::List { target, consistency } => cluster::board(&target, consistency).await,
        BoardCommand::Set { target, key, text } => cluster::post(&target, key, text).await,
    }
}

async fn ask(command: Command) -> anyhow::Result<()> {
    match command {
        Command::Run { .. } => Ok(()),
        Command::Config(ConfigCommand::Check { config, printing }) => {
            check::check(&config.config, printing.output)
        }
        Command::Init { config, profile, printing } => {
            let config = Config::load(&config.config)?;
            let _given_back = Ownership::of(&config.data);
            identity::init(&config, profile.into(), printing.output).await
        }
        Command::Join { config, token, role, keep_data, printing } => {
            join(&config.config, (&token, role.into()), keep_data, printing.output).await
        }
        Command::Status { target } => cluster::status(&target).await,
        Command::Doctor { target } => doctor::run(&target).await,
        Command::Token(TokenCommand::Create { target, role, ttl }) => {
            cluster::create_token(&target, role.into(), ttl).await
        }
        Command::Member(command) => member::run(command).await,
        Command::Upgrade(command) => upgrade::run(command).await,
        Command::Node(command) => node::run(command).await,
        Command::Apply(args) => apply::apply(args).await,
        Command::Directory(command) => directory::run(command).await,
        Command::PhoneBook(command) => phone_book::run(command).await,
        Command::Board(command) => board(command).await,
        Command::Person(command) => person::run(command).await,
        Command::Plan(command) => plan::run(command).await,
        Command::Page(page) => plan::page(page).await,
        Command::MediaWorker
        | Command::SheetWorker
        | Command::FaxWorker
        | Command::OdbcWorker
        | Command::Manual { .. } => Ok(()),
        Command::Call(command) => call::run(command).await,
        Command::Camera(command) => camera::run(command).await,
        Command::Conference(command) => conference::run(command).await,
        Command::Secret(command) => secret::run(command).await,
        Command::Telephone(command) => telephone::run(command).await,
        Command::Voicemail(command) => voicemail::run(command).await,
        Command::Copy(command) => copy::run(command).await,
        Command::Fax(command) => fax::run(command).await,
        Command::Talk(command) => talk::run(command).await,
        Command::Kit(command) => kit::run(command).await,
        Command::Recording(command) => recording::run(command).await,
        Command::Alarm(command) => alarm::alarm(command).await,
        Command::Queue(command) => queue::run(command).await,
        Command::Duty(command) => duty::run(command).await,
        Command::Recovery(command) => recovery::run(command).await,
        Command::Emergency(command) => alarm::emergency(command).await,
        Command::Trunk(command) => trunk::run(command).await,
        Command::Sound(command) => sound::run(command).await,
        Command::Voice(command) => voice::run(command),
        Command::Backup(command) => backup::run(command).await,
        Command::Incident(command) => incident::run(command).await,
        Command::Station(command) => water::station(command).await,
        Command::Reading(command) => water::reading(command).await,
        Command::Order(command) => gate_order::run(command).await,
        Command::Response(command) => response::response(command).await,
        Command::Warning(command) => response::warning(command).await,
        Command::Message(command) => message::run(command).await,
        Command::Journal(command) => journal::run(command).await,
        Command::Rehearse(command) => rehearse::run(command).await,
        Command::Link(LinkCommand::Cut { target }) => cluster::shape(&target, true).await,
        Command::Link(LinkCommand::Heal { target }) => cluster::shape(&target, false).await,
    }
}
