#!/usr/bin/env bash
# The tests of one feature, for whoever edits it: feature.sh water runs every test with that word in
# its module path or its crate's name. Our own crates are built incrementally (.cargo/edit.toml), so
# tests that judge sound or load may fail here and pass in `make test`.
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

feature=${1//-/_}
[[ $feature =~ ^[a-z0-9_]+$ ]] || not_started "请写一个词，例如 make test-water" \
    "give one word, as in make test-water"

bash ops/scripts/setup.sh test
edit=(--config .cargo/edit.toml --workspace --locked)
cargo build "${edit[@]}" --profile weir --lib --bins --tests --examples
exec cargo nextest run "${edit[@]}" --cargo-profile weir --no-tests fail \
    -E "test(/(^|::|_)${feature}s?(::|_[a-z_]*::)/) or binary_id(/^weir-${feature//_/-}\$/)"
