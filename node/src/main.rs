//! The binary `weir`: one program for the node and for the people who run it.

mod alarms;
mod api;
mod backup;
mod broadcast;
mod camera_passwords;
mod cli;
mod clock_and_random;
mod config;
mod consensus;
mod copies;
mod duty;
mod effects;
mod failover;
mod fax;
mod folder;
mod host;
pub(crate) mod http;
mod incidents;
mod live;
mod membership;
mod messages;
mod node;
pub(crate) mod numbers;
mod password;
pub(crate) mod ports;
mod recordings;
mod records;
mod recovery;
mod rehearsal;
mod routes;
mod run_owner;
mod runtime_state;
#[cfg(test)]
mod samples;
mod search;
mod sheet_worker;
mod sounds;
pub(crate) mod state;
mod talk;
mod telephony;
mod text_file;
mod water;
mod web;
mod wiring;

use std::process::ExitCode;

use clap::Parser;

use self::cli::command;
use self::host::memory;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    memory::give_back();
    let args = cli::Args::parse();
    match command::run(args) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("weir: {}", command::story(&error));
            ExitCode::from(command::exit_code(&error))
        }
    }
}
