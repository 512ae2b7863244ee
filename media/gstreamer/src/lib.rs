//! The process that GStreamer runs in. Its first line of input says what it is
//! for. A converter is given one camera's units and hands on what it makes of them (see
//! `camera`). A demuxer takes a browser's recording apart (see `recording`).
//! Any other reads one request a line, brings the named sound to one
//! loudness and to the wanted codecs, and answers with one line. A pipeline that
//! aborts takes this process down and nothing else; whoever started it starts
//! another.
//!
//! It is confined before the first byte of a stranger's (see `weir-confine`). Of sounds it refuses
//! anything but one regular file in, a few small files out: no address is ever opened, no list of
//! other files is followed, no device played (see `fence`), and nothing is written over. Of
//! cameras, any address and any file.

mod allowlist;
mod camera;
mod failure;
mod job;
mod level;
mod limits;
mod pipeline;
mod recording;
mod wire;

use std::io::{self, BufRead, Write};
use std::process::ExitCode;

use allowlist::ProcessPurpose;
use weir_media_rules::camera::pipe::{CONVERT_OPENING, DEMUX_OPENING};
use wire::{Answer, Line, Request};

/// What the kernel lacks to keep such processes from the node's files and network.
pub fn unconfined() -> Vec<&'static str> {
    weir_confine::lacks()
}

/// Serves until the input ends.
pub fn run() -> ExitCode {
    if let Err(error) = allowlist::start() {
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    match read_first().and_then(work) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("the pipe to the node broke: {error}");
            ExitCode::FAILURE
        }
    }
}

fn read_first() -> io::Result<Line> {
    wire::read_line(&mut io::stdin().lock())
}

fn work(first: Line) -> io::Result<()> {
    let (purpose, run): (_, fn() -> io::Result<()>) = match &first {
        Line::Whole(line) if line == CONVERT_OPENING => (ProcessPurpose::Cameras, camera::run),
        Line::Whole(line) if line == camera::snapshot::OPENING => {
            (ProcessPurpose::Cameras, camera::snapshot::run)
        }
        Line::Whole(line) if line == DEMUX_OPENING => (ProcessPurpose::Recordings, recording::run),
        _ => return serve(first, &mut io::stdin().lock(), &mut io::stdout().lock()),
    };
    allowlist::close(purpose);
    weir_confine::confine(&[], &[]);
    run()
}

fn serve(first: Line, input: &mut impl BufRead, output: &mut impl Write) -> io::Result<()> {
    allowlist::close(ProcessPurpose::Sounds);
    // It works in a folder beside the recordings, and on what lies in `work`.
    let folder = std::env::current_dir()?;
    let recordings = folder.parent().unwrap_or(&folder).to_owned();
    weir_confine::confine(&[recordings], &[folder.join("work")]);
    let mut line = first;
    loop {
        let request = match line {
            Line::End => return Ok(()),
            // Where the next request begins is anyone's guess.
            Line::TooLong => return Err(io::Error::other("a request has no end")),
            Line::Whole(line) => serde_json::from_slice::<Request>(&line),
        };
        let answer = match request {
            Ok(request) => Answer::to(&request, job::carry_out(&request)),
            Err(error) => Answer::unread(&error),
        };
        let mut bytes = serde_json::to_vec(&answer)?;
        bytes.push(b'\n');
        output.write_all(&bytes)?;
        output.flush()?;
        line = wire::read_line(input)?;
    }
}
