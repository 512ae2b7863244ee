//! What a screen at a site shows of other sites, looked at all the time over HTTPS from
//! inside that site's namespace, with the moment of each change. It refuses to sign in
//! twice.

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use weir_tests::netns::Inside;
use weir_tests::wait::eventually_every;

use crate::api::{Overview, wall_ms};
use crate::basin::{COMMANDER, Site};
use crate::browser::Browser;
use crate::stage::{LOOK, Night, PATIENCE};

/// Between two looks.
const EVERY: Duration = Duration::from_millis(100);

type Seen = Arc<Mutex<Vec<(u64, Overview)>>>;

/// Records each change in what a site's console shows of other sites. It ends with its story.
pub(crate) struct Watch {
    seen: Seen,
    over: Arc<AtomicBool>,
    thread: Option<JoinHandle<Result<()>>>,
}

async fn look(
    site: Site,
    certificate: PathBuf,
    password: &str,
    seen: &Seen,
    over: &AtomicBool,
) -> Result<()> {
    let at = site.ports().https;
    let browser = Browser::sign_in(at, &certificate, COMMANDER, password).await?;
    let mut ticks = tokio::time::interval(EVERY);
    while !over.load(Ordering::Relaxed) {
        ticks.tick().await;
        let overview = browser.overview().await?;
        seen.lock().unwrap_or_else(PoisonError::into_inner).push((wall_ms()?, overview));
    }
    Ok(())
}

impl Watch {
    pub(crate) async fn at(night: &Night, site: &Site) -> Result<Self> {
        let certificate = night.data(site)?.join("https/cert.pem");
        let (seen, over) = (Seen::default(), Arc::new(AtomicBool::new(false)));
        let inside: Inside = (**night.wan.at(site.node)?).clone();
        let (site, password) = (*site, night.password());
        let (write, stop) = (seen.clone(), over.clone());
        let thread = std::thread::spawn(move || {
            inside.block_on(async || look(site, certificate, password, &write, &stop).await)
        });
        let watch = Self { seen, over, thread: Some(thread) };
        watch.shows("the screen is there", PATIENCE, |_| true).await?;
        Ok(watch)
    }

    /// Waits until it shows this; when it did first, of what was seen since a moment.
    pub(crate) async fn since(
        &self,
        from_ms: u64,
        what: &str,
        patience: Duration,
        fits: impl Fn(&Overview) -> bool,
    ) -> Result<u64> {
        eventually_every(LOOK, what, patience, async || {
            if self.thread.as_ref().is_some_and(JoinHandle::is_finished) {
                bail!("the screen has ended");
            }
            let seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
            let fitting = |(at, overview): &&(u64, Overview)| *at >= from_ms && fits(overview);
            let found = seen.iter().find(fitting);
            found.map(|(at, _)| *at).with_context(|| format!("it shows {:?}", seen.last()))
        })
        .await
    }

    async fn shows(
        &self,
        what: &str,
        patience: Duration,
        fits: impl Fn(&Overview) -> bool,
    ) -> Result<u64> {
        self.since(0, what, patience, fits).await
    }
}

/// How a site is shown.
pub(crate) fn health<'a>(overview: &'a Overview, site: &Site) -> &'a str {
    let found = overview.sites.iter().find(|one| one.id == site.id);
    found.map_or("", |one| one.health.as_str())
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.over.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}
