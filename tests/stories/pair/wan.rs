//! What needs network namespaces: `WEIR_SKIP=wan` leaves it out, and nothing else does. A
//! machine that gives out none fails it and says what to do.

use anyhow::{Result, ensure};

use super::many::{self, Death};
use super::phones::Phones;
use super::site::{Pair, Parts};
use super::{apart, cameras, hotline, site};

/// The node that serves stands still and its cable is out: nobody hears that it is gone.
/// Its partner goes on with every call and pages the site. Then the old one wakes with all
/// that it knew, and must not say a word to anybody.
#[tokio::test(flavor = "multi_thread")]
async fn a_frozen_node_s_partner_goes_on_with_calls_and_pages() -> Result<()> {
    let mut pair = Pair::open().await?;
    let mut phones = Phones::talk(&mut pair).await?;
    let Parts { serving: old, standby: new } = pair.settled().await?;
    pair.freeze(old).await?;
    pair.takes_over(new).await?;
    let run = pair.page(new).await?;
    phones.go_on().await?;

    phones.calm_from_now()?;
    pair.thaw(old).await?;
    let parts = pair.settled().await?;
    ensure!(parts == Parts { serving: new, standby: old }, "after the old one woke: {parts:?}");
    phones.talk_on().await?;
    phones.calm_until_now()?;
    pair.paged(&run).await?;
    phones.hang_up(&pair.site).await?;
    pair.site.is_quiet().await?;
    pair.end()
}

/// `kill -9` in the middle of a page: calls go on, and the page is repeated once, marked.
/// The killed node begins again and stands by; then the other one is told to stop, and those
/// who still talk go on at the first.
#[tokio::test(flavor = "multi_thread")]
async fn a_killed_node_s_partner_goes_on() -> Result<()> {
    let mut pair = Pair::open().await?;
    let mut phones = Phones::talk(&mut pair).await?;
    let Parts { serving: first, standby: second } = pair.settled().await?;
    let run = pair.page(first).await?;
    pair.sounds().await?;
    pair.kill(first)?;
    pair.takes_over(second).await?;
    phones.go_on().await?;

    phones.calm_from_now()?;
    pair.start(first).await?;
    let parts = pair.settled().await?;
    ensure!(parts == Parts { serving: second, standby: first }, "after its return: {parts:?}");
    pair.paged_again(&run).await?;
    phones.calm_until_now()?;
    pair.stop(second).await?;
    pair.takes_over(first).await?;
    phones.talk_on().await?;
    phones.hang_up(&pair.site).await?;
    pair.site.is_quiet().await?;
    pair.end()
}

/// The site's second node stands elsewhere, with an address of its own. While the site's own
/// node is dead, who talks is asked to come along, the site is paged from there, and once the
/// node is back all of it returns.
#[tokio::test(flavor = "multi_thread")]
async fn a_guardian_serves_the_site_until_its_own_node_is_back() -> Result<()> {
    let mut pair = Pair::with(site::Second::Guardian, None).await?;
    let mut phones = apart::Phones::talk(&mut pair).await?;
    let Parts { serving: own, standby: guardian } = pair.settled().await?;
    pair.kill(own)?;
    pair.takes_over(guardian).await?;
    phones.come_along().await?;
    let run = pair.page(guardian).await?;
    pair.paged(&run).await?;

    pair.start(own).await?;
    pair.takes_over(own).await?;
    let parts = pair.settled().await?;
    ensure!(parts == Parts { serving: own, standby: guardian }, "after its return: {parts:?}");
    phones.return_home().await?;
    phones.hang_up().await?;
    pair.site.is_quiet().await?;
    pair.end()
}

/// A whole site's calls, most of them talks, some on hold and some ringing, outlive the node
/// that carries them, while a page sounds and conferences span another site; `make
/// accept-pair` plays it with two hundred calls.
#[tokio::test(flavor = "multi_thread")]
async fn a_busy_site_outlives_its_node() -> Result<()> {
    let (calls, whole) = many::calls()?;
    many::outlive(Death::Frozen, calls).await?;
    if whole { many::outlive(Death::Killed, calls).await } else { Ok(()) }
}

#[tokio::test(flavor = "multi_thread")]
async fn callers_keep_their_order_in_a_queue_whose_node_is_killed() -> Result<()> {
    hotline::outlives_its_node(Pair::open().await?).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_camera_that_turned_when_its_node_died_is_stopped_by_the_partner() -> Result<()> {
    cameras::is_stopped_by_the_partner(Pair::open().await?).await
}
