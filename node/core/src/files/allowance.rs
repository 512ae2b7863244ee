//! What copies have taken today of a link that is paid by volume. A restart does not forget it. A
//! day begins at 00:00 UTC.

use std::path::PathBuf;

use tokio::sync::Mutex;
use weir_model::cluster::keepers::CopyAllowance;
use weir_model::id::WallMs;

use crate::sites::budget::{self, DAY_MS, SavedUse};

pub struct AllowanceMeter {
    file: PathBuf,
    /// `None` until the file has been read.
    used: Mutex<Option<SavedUse>>,
}

impl AllowanceMeter {
    pub fn new(file: PathBuf) -> Self {
        Self { file, used: Mutex::default() }
    }

    /// Whether so many bytes may still go today.
    pub async fn has_left(&self, allowance: CopyAllowance, bytes: u64, now: WallMs) -> bool {
        self.count(allowance, bytes, false, now).await
    }

    /// The same, and counts them if they may.
    pub async fn spend(&self, allowance: CopyAllowance, bytes: u64, now: WallMs) -> bool {
        self.count(allowance, bytes, true, now).await
    }

    async fn count(&self, allowance: CopyAllowance, bytes: u64, spends: bool, now: WallMs) -> bool {
        let CopyAllowance::BytesPerDay(most) = allowance else {
            return allowance == CopyAllowance::Unlimited;
        };
        let mut known = self.used.lock().await;
        let before = match *known {
            Some(used) => used,
            None => *known.insert(budget::read(&self.file).await),
        };
        let mut used = before.on(now.0 / DAY_MS);
        used.bytes = used.bytes.saturating_add(bytes);
        if spends && used.bytes <= most {
            *known = Some(used);
            budget::write(&self.file, used).await;
        }
        used.bytes <= most
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_days_allowance_is_not_passed_even_over_a_restart() {
        let file = std::env::temp_dir().join(format!("weir-allowance-{}", std::process::id()));
        let (allowance, noon) = (CopyAllowance::BytesPerDay(100), WallMs(DAY_MS / 2));
        let meter = AllowanceMeter::new(file.clone());
        assert!(meter.has_left(allowance, 100, noon).await);
        assert!(meter.spend(allowance, 60, noon).await);
        let restarted = AllowanceMeter::new(file.clone());
        assert!(!restarted.spend(allowance, 41, noon).await);
        assert!(restarted.spend(allowance, 40, noon).await);
        assert!(restarted.spend(allowance, 100, WallMs(DAY_MS)).await, "it is the next day");
        assert!(!restarted.spend(CopyAllowance::Nothing, 1, noon).await);
        std::fs::remove_file(file).unwrap();
    }
}
