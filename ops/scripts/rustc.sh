#!/usr/bin/env bash
# Cargo calls the compiler through this (.cargo/config.toml). A profile cannot optimise a library
# and leave its tests unoptimised. Most tests compute little, and build in a third of the time that
# way. Programs and libraries are built as their profile says.

# The compiler's allocator asks for huge pages: page faults are dear in a virtual machine.
export MALLOC_CONF=${MALLOC_CONF:-thp:always,metadata_thp:always}

[[ " $* " == *' --test '* ]] || exec "$@"
case ${CARGO_CRATE_NAME:-} in
# These compute sound, pictures or whole networks.
weir_dispatch | weir_media | weir_media_rules | weir_transport | weir_video) exec "$@" -C opt-level=s ;;
*) exec "$@" -C opt-level=0 ;;
esac
