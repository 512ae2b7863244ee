//! The binary `weir`: one program for the node and for the people who run it.

mod api;
mod cli;
mod config_check;
mod features;
#[cfg(test)]
mod reference;
mod routes;
mod wiring;

use std::process::ExitCode;

use weir_core::host::memory;
use weir_http::cli::output;

use self::cli::{language, run};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    memory::give_back();
    let args: cli::Args = language::parse();
    let language = output::language().filter(|_| !args.command.is_service());
    match args.command.run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("weir: {}", run::story(&error, language));
            ExitCode::from(run::exit_code(&error))
        }
    }
}
