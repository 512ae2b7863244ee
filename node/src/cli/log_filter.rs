//! The filter in `WEIR_LOG`. Targets are module paths, and a filter may also name them as release
//! 0.1.0 does.

use tracing_subscriber::EnvFilter;

/// A released target, and a module that writes its lines.
const ALIASES: &[(&str, &str)] = &[
    ("weir::alarms", "weir_duty::alarms"),
    ("weir::api", "weir_admin::api"),
    ("weir::api", "weir_exchange::api"),
    ("weir::broadcast", "weir_exchange::broadcast"),
    ("weir::camera_passwords", "weir_cameras::passwords"),
    ("weir::config", "weir_core::config"),
    ("weir::duty", "weir_duty::service"),
    ("weir::effects", "weir_plans::effects"),
    ("weir::effects::conferences", "weir_exchange::conferences"),
    ("weir::effects::sms", "weir_messages::sms"),
    ("weir::effects::sms", "weir_plans::effects::people::plan_sms"),
    ("weir::failover", "weir_exchange::failover"),
    ("weir::fax", "weir_messages::fax"),
    ("weir::host", "weir_core::host"),
    ("weir::membership", "weir_admin::membership"),
    ("weir::membership", "weir_core::membership"),
    ("weir::membership::budget", "weir_core::sites::budget"),
    ("weir::membership::inbound", "weir_exchange::endpoints"),
    ("weir::membership::indirect_liveness", "weir_core::sites::indirect_liveness"),
    ("weir::messages", "weir_messages::service"),
    ("weir::recordings", "weir_recordings::service"),
    ("weir::records", "weir_core::records"),
    ("weir::rehearsal", "weir_admin::rehearsal"),
    ("weir::sounds", "weir_core::sounds"),
    ("weir::talk", "weir_exchange::talk"),
    ("weir::telephony", "weir_exchange::telephony"),
    ("weir::telephony::site_table", "weir_core::site_table"),
    ("weir::telephony::sites", "weir_core::sites"),
    ("weir::telephony::video", "weir_cameras::service"),
    ("weir::water", "weir_water::service"),
    ("weir::web", "weir_web"),
    ("weir::web::certificate", "weir_admin::certificate"),
    ("weir::web::certificate::cluster", "weir_admin::membership::console_certificate"),
    ("weir_media::bind", "weir_media_host::bind"),
    ("weir_media::camera", "weir_video::camera"),
    ("weir_media::sip", "weir_sip"),
    ("weir_media::thread", "weir_media_host::thread"),
    ("weir_media::video", "weir_video"),
    ("weir_media::webrtc", "weir_video::webrtc"),
];

/// A missing or invalid setting gives the default.
pub(super) fn parse(setting: Option<&str>) -> EnvFilter {
    let filter = setting.and_then(|setting| EnvFilter::try_new(with_aliases(setting)).ok());
    filter.unwrap_or_else(|| EnvFilter::new("info,openraft=error,quinn=warn"))
}

/// The last directive for a target wins, so wide aliases come first and the setting itself last.
fn with_aliases(setting: &str) -> String {
    let mut directives: Vec<_> = setting
        .split(',')
        .map(|one| one.split_at(one.find(['[', '=']).unwrap_or(one.len())))
        .collect();
    directives.sort_by_key(|(target, _)| target.len());
    let mut all = Vec::new();
    for (target, level) in directives {
        // A target matches by prefix, so `weir` needs no alias.
        for (released, module) in ALIASES.iter().filter(|(_, module)| !module.starts_with(target)) {
            let below =
                target.strip_prefix(released).or(released.starts_with(target).then_some(""));
            all.extend(below.map(|below| format!("{module}{below}{level}")));
        }
    }
    all.push(setting.into());
    all.join(",")
}

#[cfg(test)]
mod tests {
    use tracing::Level;
    use tracing_subscriber::filter::Targets;

    use super::*;

    fn debugs(setting: &str, target: &str) -> bool {
        let targets: Targets = parse(Some(setting)).to_string().parse().unwrap();
        targets.would_enable(target, &Level::DEBUG)
    }

    #[test]
    fn a_released_filter_selects_the_same_lines() {
        assert!(debugs("weir=debug", "weir_water::service"));
        assert!(debugs("weir::water", "weir_water::service::monitor"));
        assert!(debugs("info,weir::water::listener=debug", "weir_water::service::listener"));
        assert!(!debugs("info,weir::water::listener=debug", "weir_water::service::monitor"));
        assert!(debugs("weir_media=debug", "weir_sip::hub"));
        assert!(!debugs("weir_media::sip=warn,weir_media=debug", "weir_sip::hub"));
    }

    #[test]
    fn a_crate_that_is_named_overrules_an_alias() {
        assert!(!debugs("weir_sip=warn,weir_media=debug", "weir_sip::hub"));
        assert!(debugs("weir=warn,weir_core=debug", "weir_core::sounds"));
    }
}
