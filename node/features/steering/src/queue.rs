//! Commands that wait for a slow camera. A newer one takes the place of older ones, so the camera
//! never works off what people wanted seconds ago. A Stop gives way only to another Stop.

use std::collections::VecDeque;

use weir_media_rules::camera::steering::SteerCommand;

/// Steps add up, so a few may wait.
const WAITING_MAX: usize = 4;

/// `T` is whatever waits for a command's outcome.
pub(crate) struct CommandQueue<T>(VecDeque<(SteerCommand, T)>);

impl<T> CommandQueue<T> {
    pub(crate) fn new() -> Self {
        Self(VecDeque::new())
    }

    /// Returns those that gave way.
    pub(crate) fn push(&mut self, command: SteerCommand, waiter: T) -> Vec<(SteerCommand, T)> {
        let has_room = self.0.len() < WAITING_MAX;
        let (kept, dropped): (Vec<_>, Vec<_>) =
            self.0.drain(..).partition(|(older, _)| match (older, &command) {
                (_, SteerCommand::Stop) => false,
                (SteerCommand::Stop, _) => true,
                (SteerCommand::Step(_), SteerCommand::Step(_)) => has_room,
                _ => false,
            });
        self.0.extend(kept);
        self.0.push_back((command, waiter));
        dropped
    }

    pub(crate) fn pop(&mut self) -> Option<(SteerCommand, T)> {
        self.0.pop_front()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use weir_media_rules::camera::steering::Motion;
    use weir_media_rules::camera::steering::SteerCommand::{Move, Preset, Step, Stop};

    use super::*;

    /// The places of those that are still to be sent.
    fn left(commands: &[SteerCommand]) -> Vec<usize> {
        let mut queue = CommandQueue::new();
        for (place, command) in commands.iter().enumerate() {
            queue.push(command.clone(), place);
        }
        std::iter::from_fn(|| queue.pop()).map(|(_, place)| place).collect()
    }

    #[test]
    fn only_a_stop_and_a_few_steps_outlast_a_newer_command() {
        let up = Motion::new(0, 50, 0);
        assert_eq!(left(&[Move(up), Stop, Move(up), Preset("1".into())]), [1, 3]);
        assert_eq!(left(&[Stop, Step(up), Stop]), [2]);
        assert_eq!(left(&[Step(up), Step(up), Step(up)]), [0, 1, 2]);
        assert_eq!(left(&vec![Step(up); 6]), [4, 5]);
    }
}
