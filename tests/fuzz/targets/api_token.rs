//! Any text as an `Authorization` header and as a token's name and area, with any lifetime.
#![no_main]

use std::sync::LazyLock;

use libfuzzer_sys::fuzz_target;
use weir_model::directory::{self, Directory};
use weir_model::id::{ApiArea, WallMs};
use weir_rules::api_token::{ApiSecret, DAY_S, LIFETIME_DAYS_MAX, NewApiToken};

const DEMO: &str = include_str!("../../../ops/deploy/demo/directory.toml");
static DIRECTORY: LazyLock<Directory> = LazyLock::new(|| directory::read(DEMO).unwrap());

fuzz_target!(|input: (u64, &str)| {
    let (ttl_s, text) = input;
    for header in [text.to_owned(), format!("Bearer weir_api_{text}")] {
        if let Some(secret) = ApiSecret::from_authorization(&header) {
            assert!(header.trim_end().ends_with(secret.reveal()));
        }
    }
    let Ok(name) = text.parse() else { return };
    let areas = text.parse::<ApiArea>().into_iter().collect();
    let person = "tang.yue".parse().unwrap();
    let new = NewApiToken { name, person, may_write: false, areas, ttl_s };
    if let Ok(grant) = new.grant(&ApiSecret::new([1; 32]), &DIRECTORY, &[text].into(), WallMs(0)) {
        assert!((1..=LIFETIME_DAYS_MAX * DAY_S * 1000).contains(&grant.expires.0));
    }
});
