//! How many browsers one core shows a picture of 1 Mbit/s: the example `viewer_cost`
//! of weir-video, in which 50 of them watch over loopback. It counts the processor
//! time of the viewers' thread alone, so load and server are told apart by thread.

use anyhow::{Context, Result};
use weir_tests::program::run as run_program;

use crate::report::{Figure, Report};

const NOTES: &str = "\
viewers: 50 WebRTC viewers (str0m on both sides) of one picture of 1 Mbit/s over loopback for
  10 s; by the processor time of the thread that serves them (schedstat), the browsers' own
  apart. Its idle time is nothing: the thread sleeps.";
const VIEWERS: &str = "50";

pub(crate) async fn run(report: &Report) -> Result<()> {
    eprintln!("{NOTES}");
    let own = std::env::current_exe()?;
    let profile = own.parent().and_then(|deps| deps.parent()).context("no folder of builds")?;
    let program = profile.join("examples").join("viewer_cost");
    let said = run_program(program, [VIEWERS]).await?.ended_with(0)?;
    said.out.lines().for_each(|line| eprintln!("  {line}"));
    let words: Vec<&str> = said.out.split_whitespace().collect();
    let is = |three: &&[&str]| three[1..] == ["viewers", "a"];
    let number = words.windows(3).find(is).and_then(|three| three[0].parse().ok());
    let viewers: f64 = number.context("it does not say how many")?;
    report.figure(&Figure::alone("video.viewers.per_core", viewers, "viewers a core")).await
}
