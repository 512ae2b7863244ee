#!/usr/bin/env bash
# Cargo calls the compiler through this (.cargo/config.toml). A profile cannot optimise a library
# and leave its tests unoptimised. The tests named here compute little, and build in a third of
# the time that way. Programs and libraries are built as their profile says.
if [[ ${CARGO_CRATE_NAME:-} =~ ^(stories|weir|weir_core|weir_rules)$ && " $* " == *' --test '* ]]; then
    exec "$@" -C opt-level=0
fi
exec "$@"
