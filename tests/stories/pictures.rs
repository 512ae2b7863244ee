//! Cameras of the basin seen in a browser: near, beyond the satellite, by many, and
//! through the deaths of what makes them. The counter that each camera draws into its
//! picture is the judge, read from what the browser shows.

mod basin;
mod browser;
mod deaths;
mod far;
mod near;
mod plan;
mod wire;

use std::time::Instant;

use anyhow::Result;
use weir_tests::camera::{Camera, CameraOptions};
use weir_tests::cluster::Cluster;

use basin::Basin;
use browser::Browser;

/// The commander sits at headquarters and watches two cameras, one of their own site
/// and one beyond the satellite, while four more people come to watch the far one, a
/// process dies, a camera loses power and the satellite all but closes.
#[tokio::test(flavor = "multi_thread")]
async fn cameras_are_seen_near_and_far_by_one_and_by_many() -> Result<()> {
    let began = Instant::now();
    let empty = Cluster::empty()?;
    let browser = Browser::begin(empty.folder())?;
    // The far one: more than the satellite has room for.
    let options = [1_000, 2_000].map(|kbit_s| CameraOptions { kbit_s, ..CameraOptions::default() });
    let [near, far] = options.map(Camera::start);
    let (mut gate, spillway) = tokio::try_join!(near, far)?;
    let basin = Basin::open(empty, &gate, &spillway).await?;
    for node in ["hq1", "rc1"] {
        browser.open(&basin, node).await?;
    }
    eprintln!("pictures: everything runs after {:?}", began.elapsed());

    let mut far = far::begins(&browser).await?;
    let near = async {
        let viewer = near::a_camera_of_the_lan_is_seen_moving(&basin, &gate, &browser).await?;
        deaths::a_dead_worker_is_replaced(&basin, &gate, viewer).await
    };
    let beyond = far::seen_by_one_and_by_many(&basin, &spillway, &browser, &mut far);
    let (mut near, ()) = tokio::try_join!(near, beyond)?;
    eprintln!("pictures: half of it after {:?}", began.elapsed());

    let power = deaths::a_camera_loses_power(&basin, &mut gate, &mut near);
    tokio::try_join!(
        far::the_satellite_becomes_thin(&basin, &spillway, &browser, &mut far),
        power
    )?;
    near.kept()?;
    far.kept()?;
    near.leave().await?;
    far.leave().await?;
    eprintln!("pictures: all of it after {:?}", began.elapsed());
    basin.cluster.end()
}

/// Nobody watches the camera beyond the satellite when the commander launches a plan
/// that pulls it.
#[tokio::test(flavor = "multi_thread")]
async fn a_plan_pulls_a_camera_and_says_that_it_moved() -> Result<()> {
    let spillway = Camera::start(CameraOptions::default()).await?;
    let mut basin = Basin::open(Cluster::empty()?, &spillway, &spillway).await?;
    plan::pulled_and_let_go(&mut basin, &spillway).await?;
    plan::added_to_an_incident(&mut basin).await?;
    basin.cluster.end()
}
