//! A day at the dispatcher's desk, in Chromium on a running cluster: `make accept-desk`. The
//! scripts `tests/browser/day-*.mjs` act and compare; `stage` gives them nodes and fake devices.

mod search;
pub(crate) mod stage;

use anyhow::Result;

#[tokio::test(flavor = "multi_thread")]
async fn every_job_takes_at_most_three_actions() -> Result<()> {
    stage::play("day-jobs.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn shifts_and_incidents_are_kept_in_the_browser() -> Result<()> {
    stage::play("day-views.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_page_is_small_and_long_lists_answer_within_a_second() -> Result<()> {
    stage::play("day-scale.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn fifty_zones_sound_a_quarter_of_a_second_after_the_click() -> Result<()> {
    stage::play("day-first-audio.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_question_stays_in_sight_on_every_screen() -> Result<()> {
    stage::play("day-attention.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn among_two_thousand_sites_an_idle_console_hears_little_and_an_alarm_at_once() -> Result<()>
{
    stage::play("day-idle.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_area_holds_what_gdal_finds_in_it() -> Result<()> {
    stage::play("day-area-gdal.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn villages_are_warned_from_a_list() -> Result<()> {
    stage::play("day-area.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_map_shows_things_in_place_and_an_area_is_drawn_on_it() -> Result<()> {
    stage::play("day-map.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_empty_cluster_gets_a_reservoir_and_a_drilled_plan_with_no_id_typed() -> Result<()> {
    stage::play("day-first-drill.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_layer_in_use_is_replaced_after_a_warning() -> Result<()> {
    stage::play("day-layer-in-use.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn missed_heads_are_a_task_while_the_plan_runs() -> Result<()> {
    stage::play("day-unreached.mjs").await
}
