#!/usr/bin/env bash
# SEEDS seeds (2000) from FIRST (1) on, of the cluster and of the sites, on every core; a
# release wants 50000. Before them, WATER_SEEDS seeds (10000) of true water from WATER_FIRST (1) on.
# What fails is told with its seed and with what plays it again. Only when nothing failed is the
# exit code 0.
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

bash ops/scripts/setup.sh run >&2
# Not --release: this profile also notices sums that overflow.
WATER_SEEDS="${WATER_SEEDS:-10000}" cargo test --workspace --locked --profile weir --lib --quiet -- \
    --nocapture water::tests::simulation | grep -vE '^(running 0 tests|test result: ok. 0 passed.*|)$'
build_as_tested --bin sweep >&2
exec target/weir/sweep "${FIRST:-1}" "${SEEDS:-2000}"
