//! What goes wrong in a run: crashes of one node or of all, processes that stand
//! still and wake, cuts both ways, one way and around a bridge, links that are
//! slow, lose, swap and double, disks that are slow or fail, clocks that somebody
//! sets, politely stopped leaders, snapshots at awkward times, and crashes armed
//! for the moment between a write and its sync. In the end it makes everything
//! good again.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;
use weir_model::id::NodeId;

use crate::dice::Dice;
use crate::platter::Health;
use crate::world::World;

/// How long consensus may take to notice that its disk has failed.
const STOPS: Duration = Duration::from_secs(4);
const LOOK: Duration = Duration::from_millis(100);

/// A moment of a node's work in which a crash hurts most.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Moment {
    Vote = 1,
    Append,
    Apply,
    Truncate,
    File,
    Journal,
}

const MOMENTS: [Moment; 6] =
    [Moment::Vote, Moment::Vote, Moment::Append, Moment::Apply, Moment::Truncate, Moment::File];

/// A crash that waits for its moment.
#[derive(Debug, Clone)]
pub(crate) struct Armed {
    node: NodeId,
    moment: Moment,
    /// How long after the write, in milliseconds; 0 is before anything else.
    after_ms: u64,
    down_ms: u64,
    /// Whether whoever leads is cut off at the same time.
    isolate_leader: bool,
}

impl Armed {
    pub(crate) fn fits(&self, node: NodeId, moment: Moment) -> bool {
        self.node == node && self.moment == moment
    }

    pub(crate) async fn strike(self, world: Arc<World>) {
        sleep(Duration::from_millis(self.after_ms)).await;
        if self.isolate_leader {
            let leader = leader(&world).filter(|leader| *leader != self.node);
            if let Some(leader) = leader {
                let all = world.ids();
                world.links.with(|links| links.isolate(leader, &all));
            }
        }
        world.note("struck", [self.node.0, self.moment as u64, 0]);
        down_for(&world, self.node, self.down_ms).await;
    }
}

/// The leader as the nodes see it.
pub fn leader(world: &World) -> Option<NodeId> {
    let finals = world.finals();
    let mut leads = finals.iter().filter_map(|node| {
        let status = node.status.as_ref()?;
        (status.leader == Some(node.node)).then_some((status.term, node.node))
    });
    let first = leads.next()?;
    Some(leads.fold(first, Ord::max).1)
}

pub(crate) async fn down_for(world: &Arc<World>, node: NodeId, ms: u64) {
    world.crash(node);
    sleep(Duration::from_millis(ms)).await;
    if world.is_down(node) {
        world.boot(node);
    }
}

fn crash_for(world: &Arc<World>, node: NodeId, ms: u64) {
    let world = world.clone();
    world.clone().spawn(async move { down_for(&world, node, ms).await });
}

/// Makes trouble until the time is up, then makes everything good.
pub async fn rage(world: Arc<World>, until: Duration) {
    let mut dice = world.dice(9);
    while world.elapsed() < until {
        sleep(Duration::from_millis(dice.between(200..1600))).await;
        let all = world.ids();
        let Some(victim) = victim(&world, &mut dice, &all) else { continue };
        let kind = dice.between(0..100);
        world.note("nemesis", [kind, victim.0, 0]);
        match kind {
            0..20 => arm(&world, &mut dice, victim),
            20..31 => crash_for(&world, victim, down_ms(&mut dice)),
            31..35 => {
                for node in all {
                    crash_for(&world, node, down_ms(&mut dice));
                }
            }
            35..41 => polite(&world, &mut dice, victim),
            41..48 => compact(&world, &mut dice, victim),
            48..51 => {
                let skew = i64::try_from(dice.between(0..120_000)).unwrap_or(0) - 60_000;
                world.set_clock(victim, skew);
            }
            51..58 => world.freeze_for(victim, frozen_ms(&mut dice)),
            58..62 => ail(&world, victim, dice.between(1_000..6_000)),
            62..66 => fail(&world, victim, dice.between(0..500)),
            _ => weather(&world, &mut dice, victim, &all),
        }
    }
    calm(&world);
}

/// The same for sites, which have no leader and need none: longer cuts, longer
/// nights.
pub async fn storm(world: Arc<World>, until: Duration) {
    let mut dice = world.dice(9);
    let echo = dice.between(0..200);
    world.links.with(|links| links.twice_permille = echo);
    while world.elapsed() < until {
        sleep(Duration::from_millis(dice.between(500..12_000))).await;
        let all = world.ids();
        let Some(victim) = dice.pick(&all) else { continue };
        let kind = dice.between(0..100);
        world.note("storm", [kind, victim.0, 0]);
        match kind {
            0..25 => {
                let (node, moment) = (victim, Moment::Journal);
                let (after_ms, down_ms) = (dice.between(0..8), down_ms(&mut dice));
                let isolate_leader = false;
                let armed = Armed { node, moment, after_ms, down_ms, isolate_leader };
                world.armed.with(|slot| *slot = Some(armed));
            }
            25..45 => crash_for(&world, victim, down_ms(&mut dice)),
            45..50 => {
                for node in all {
                    crash_for(&world, node, down_ms(&mut dice));
                }
            }
            50..55 => crash_for(&world, victim, dice.between(10_000..130_000)),
            55..60 => world.freeze_for(victim, frozen_ms(&mut dice)),
            60..70 => world.links.with(|links| links.isolate(victim, &all)),
            _ => {
                weather(&world, &mut dice, victim, &all);
                world.links.with(|links| links.twice_permille = links.twice_permille.max(echo));
            }
        }
    }
    calm(&world);
}

fn down_ms(dice: &mut Dice) -> u64 {
    if dice.permille(500) { dice.between(5..150) } else { dice.between(100..3000) }
}

fn frozen_ms(dice: &mut Dice) -> u64 {
    if dice.permille(600) { dice.between(50..1500) } else { dice.between(1500..8000) }
}

/// Makes a node's disk slow for a while.
fn ail(world: &Arc<World>, node: NodeId, ms: u64) {
    let Some(platter) = world.platter(node) else { return };
    platter.with(|platter| platter.slow = true);
    world.spawn(async move {
        sleep(Duration::from_millis(ms)).await;
        platter.with(|platter| platter.slow = false);
    });
}

/// Lets a node's next sync fail. It must stop by itself; then somebody puts in
/// another disk with what the old one still held.
fn fail(world: &Arc<World>, node: NodeId, down_ms: u64) {
    let (Some(platter), Some(life)) = (world.platter(node), world.life(node)) else { return };
    platter.with(|platter| platter.health = Health::Dying);
    let world = world.clone();
    world.clone().spawn(async move {
        let failed = || platter.with(|platter| platter.health == Health::Failed);
        let stopped = || {
            let consensus = world.consensus(node);
            consensus.is_some_and(|(now, _)| now.status().stopped.is_some())
        };
        let failed = comes_true(&world, node, life, failed).await;
        let stopped = failed && comes_true(&world, node, life, stopped).await;
        if world.life(node) == Some(life) {
            if failed && !stopped {
                world.found("who cannot write stops", format!("{node} goes on"));
            }
            down_for(&world, node, down_ms).await;
        }
    });
}

/// Whether something comes true in this life of a node, in seconds during which
/// its process ran.
async fn comes_true(world: &World, node: NodeId, life: u64, what: impl Fn() -> bool) -> bool {
    let mut left = STOPS;
    while !what() && !left.is_zero() && world.life(node) == Some(life) {
        sleep(LOOK).await;
        if world.running(node).is_some_and(|(_, group)| !group.is_frozen()) {
            left = left.saturating_sub(LOOK);
        }
    }
    what()
}

/// The leader more often than chance would have it.
fn victim(world: &World, dice: &mut Dice, all: &[NodeId]) -> Option<NodeId> {
    let anyone = dice.pick(all);
    if dice.permille(400) { leader(world).or(anyone) } else { anyone }
}

fn arm(world: &World, dice: &mut Dice, node: NodeId) {
    let armed = Armed {
        node,
        moment: dice.pick(&MOMENTS).unwrap_or(Moment::Append),
        after_ms: dice.between(0..4),
        down_ms: dice.between(5..150),
        isolate_leader: dice.permille(400),
    };
    world.armed.with(|slot| *slot = Some(armed));
}

/// Hands over or shuts down as an operator would, then goes.
fn polite(world: &Arc<World>, dice: &mut Dice, node: NodeId) {
    let (aside, ms) = (dice.permille(500), down_ms(dice));
    let Some((consensus, group)) = world.consensus(node) else { return };
    let world = world.clone();
    world.clone().spawn(async move {
        let leaving = group.spawn(world.next_seed(), async move {
            consensus.step_aside().await;
            if !aside {
                consensus.shutdown().await;
            }
        });
        // Cut short when the node crashes meanwhile.
        let _ = leaving.await;
        if !aside && !group.has_ended() {
            down_for(&world, node, ms).await;
        }
    });
}

fn compact(world: &Arc<World>, dice: &mut Dice, node: NodeId) {
    let keep = dice.between(0..20);
    let Some((consensus, group)) = world.consensus(node) else { return };
    drop(group.spawn(world.next_seed(), async move { consensus.compact(keep).await }));
}

fn weather(world: &World, dice: &mut Dice, node: NodeId, all: &[NodeId]) {
    let Some(other) = dice.pick(all) else { return };
    let kind = dice.between(0..40);
    world.note("weather", [kind, node.0, other.0]);
    world.links.with(|links| match kind {
        0..7 => links.isolate(node, all),
        7..12 => {
            let side: Vec<bool> = all.iter().map(|_| dice.permille(500)).collect();
            for (one, here) in all.iter().zip(&side) {
                for (two, there) in all.iter().zip(&side) {
                    if here != there {
                        links.cuts.insert((*one, *two));
                    }
                }
            }
        }
        12..16 => links.bridge(node, all),
        16..21 => drop(links.cuts.insert((node, other))),
        21..25 => {
            links.slow.insert((node, other));
            links.loss_permille = dice.between(0..150);
        }
        25..28 => {
            links.late_permille = dice.between(0..300);
            links.twice_permille = dice.between(0..200);
        }
        _ => links.heal(),
    });
}

/// Good weather, and everybody up.
fn calm(world: &Arc<World>) {
    world.armed.with(|slot| *slot = None);
    world.links.with(|links| links.heal());
    world.mend_disks();
    world.note("calm", [0; 3]);
    for node in world.ids() {
        if world.is_down(node) {
            world.boot(node);
        }
    }
}
