//! What was judged, a line each as it is known, and the sum. Stories that are told side
//! by side share it. It judges nothing. What rests on milliseconds or on a rate is a figure,
//! and a verdict only in runs that judge timing (`WEIR_JUDGE_TIMING`).

use std::cell::RefCell;
use std::time::Instant;

/// The night's verdicts and figures, shared by stories that run side by side.
pub(crate) struct Report {
    began: Instant,
    told: RefCell<Told>,
}

#[derive(Default)]
struct Told {
    passed: usize,
    /// Figures without a verdict.
    figures: usize,
    failed: Vec<String>,
}

impl Report {
    pub(crate) fn new() -> Self {
        Self { began: Instant::now(), told: RefCell::default() }
    }

    /// `figure`: what was seen, and what was asked.
    pub(crate) fn line(&self, well: bool, name: &str, figure: &str) {
        let verdict = if well { "PASS" } else { "FAIL" };
        match well {
            true => self.told.borrow_mut().passed += 1,
            false => self.told.borrow_mut().failed.push(name.to_owned()),
        }
        self.print(verdict, name, figure);
    }

    /// As [`Self::line`], of something that came about, but how soon, or at what rate, depends
    /// on this machine too.
    pub(crate) fn timing(&self, in_time: bool, name: &str, figure: &str) {
        if timing::is_judged() {
            return self.line(in_time, name, figure);
        }
        self.told.borrow_mut().figures += 1;
        self.print("SEEN", name, figure);
    }

    fn print(&self, verdict: &str, name: &str, figure: &str) {
        let at = self.began.elapsed().as_secs_f64();
        println!("{verdict} {name}: {} [{at:.1} s]", figure.replace('\n', " | "));
    }

    /// No verdict, but the time.
    pub(crate) fn note(&self, what: &str) {
        println!("{what} [{:.1} s]", self.began.elapsed().as_secs_f64());
    }

    /// Says how many there were; true when all passed.
    pub(crate) fn sum(&self) -> bool {
        let told = self.told.borrow();
        let (passed, figures, failed) = (told.passed, told.figures, told.failed.len());
        let seconds = self.began.elapsed().as_secs_f64();
        println!(
            "{passed} passed, {failed} failed, {figures} figures not judged, in {seconds:.0} s"
        );
        for name in &told.failed {
            println!("  FAIL {name}");
        }
        failed == 0 && passed > 0
    }
}
