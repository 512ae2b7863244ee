//! What a site makes of the sealed settings that a keeper gave it. A restored cluster has new keys,
//! so some may open only with an earlier one.

use std::collections::{BTreeMap, BTreeSet};

use weir_core::files::sealed::{SealedSetting, Setting, SettingContent, SettingId, SiteKey};

#[derive(Default)]
pub(crate) struct OpenedCopies {
    current: Vec<Setting>,
    /// Opened with an earlier key; they are to be sealed again.
    pub(crate) earlier: Vec<Setting>,
    pub(crate) unopened: BTreeMap<SettingId, SealedSetting>,
    /// What the keeper need not keep once it has `earlier` under the current key.
    pub(crate) dropped: BTreeSet<SettingId>,
}

impl OpenedCopies {
    pub(crate) fn open(key: &SiteKey, fetched: Vec<(SettingId, SealedSetting)>) -> Self {
        let mut copies = Self::default();
        for (id, sealed) in fetched {
            match key.open(id, &sealed) {
                Some(setting) => copies.current.push(setting),
                None => copies.unopened.extend([(id, sealed)]),
            }
        }
        copies
    }

    /// `is_complete`: nobody has further keys, so what stays sealed is given up.
    pub(crate) fn open_earlier(&mut self, keys: &[SiteKey], is_complete: bool) {
        self.unopened.retain(|id, sealed| {
            let opened = keys.iter().find_map(|key| key.open(*id, sealed));
            let stays_sealed = opened.is_none();
            self.dropped.extend((is_complete || !stays_sealed).then_some(*id));
            self.earlier.extend(opened);
            stays_sealed
        });
    }

    /// An entry that came under two keys is there only in the version that counts.
    pub(crate) fn contents(&self) -> Vec<SettingContent> {
        let mut all: Vec<&Setting> = self.current.iter().chain(&self.earlier).collect();
        all.sort_by_key(|one| std::cmp::Reverse(one.version));
        let mut seen = BTreeSet::new();
        let contents = all.into_iter().map(|one| &one.content);
        contents.filter(|one| seen.insert((&one.table, &one.key))).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use weir_core::files::sealed::SettingVersion;
    use weir_model::id::WallMs;

    use super::*;

    fn sealed(key: u8, (line, set_ms): (&str, u64)) -> (SettingId, SealedSetting) {
        let content =
            SettingContent { table: "lines".into(), key: line.into(), value: set_ms.into() };
        let version = SettingVersion { is_final: false, set_ms: WallMs(set_ms) };
        let (key, setting) = (SiteKey([key; 32]), Setting { version, voice: None, content });
        (key.id(&setting.content), key.seal(&setting, [1; 16]).unwrap())
    }

    #[test]
    fn copies_from_before_a_restore_open_and_none_is_given_up_while_a_voter_is_silent() {
        let all = [(2, ("5290", 9)), (1, ("5290", 5)), (1, ("5291", 6)), (7, ("5292", 7))];
        let all = all.map(|(key, entry)| sealed(key, entry));
        for (is_complete, dropped) in [(false, &all[1..3]), (true, &all[1..])] {
            let mut copies = OpenedCopies::open(&SiteKey([2; 32]), all.to_vec());
            copies.open_earlier(&[SiteKey([1; 32])], is_complete);
            let values = copies.contents().into_iter().map(|one| (one.key, one.value.as_u64()));
            let wanted = [("5290".to_owned(), Some(9)), ("5291".to_owned(), Some(6))];
            assert_eq!(values.collect::<Vec<_>>(), wanted);
            assert_eq!(copies.dropped, dropped.iter().map(|one| one.0).collect::<BTreeSet<_>>());
            assert_eq!((copies.earlier.len(), copies.unopened.len()), (2, 1));
        }
    }
}
