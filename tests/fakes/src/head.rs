//! A camera's pan and tilt head. Like a real one it turns until it is told to stop.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Pan, tilt and zoom, each from -1 to 1: right, up and closer are positive.
pub type Axes = [f64; 3];

/// How far it turns in a second at full speed.
const TURN_PER_S: f64 = 0.5;

#[derive(Debug)]
pub struct Head {
    from: Axes,
    speed: Axes,
    since: Instant,
    limit: Duration,
    /// Names and places by token.
    pub presets: BTreeMap<String, (String, Axes)>,
}

impl Default for Head {
    fn default() -> Self {
        let presets = [("1", "水尺", [-0.5, -0.5, 0.0]), ("2", "闸门", [0.5, 0.5, 0.0])];
        let presets = presets.map(|(token, name, at)| (token.to_owned(), (name.to_owned(), at)));
        Self {
            from: [0.0; 3],
            speed: [0.0; 3],
            since: Instant::now(),
            limit: Duration::MAX,
            presets: presets.into(),
        }
    }
}

impl Head {
    pub fn at(&self) -> Axes {
        let turned = self.since.elapsed().min(self.limit).as_secs_f64() * TURN_PER_S;
        [0, 1, 2].map(|axis| (self.from[axis] + self.speed[axis] * turned).clamp(-1.0, 1.0))
    }

    pub fn turn(&mut self, speed: Axes, limit: Duration) {
        (self.from, self.speed, self.since, self.limit) = (self.at(), speed, Instant::now(), limit);
    }

    pub fn step(&mut self, by: Axes) {
        let at = self.at();
        (self.from, self.speed) = ([0, 1, 2].map(|axis| at[axis] + by[axis]), [0.0; 3]);
    }

    /// False if there is no such preset.
    pub fn go_to(&mut self, token: &str) -> bool {
        let Some((_, place)) = self.presets.get(token) else { return false };
        (self.from, self.speed) = (*place, [0.0; 3]);
        true
    }

    pub fn save(&mut self, token: &str, name: &str) {
        self.presets.insert(token.to_owned(), (name.to_owned(), self.at()));
    }
}
