#!/usr/bin/env bash
# The tests of one feature, while it is edited.
#   feature.sh water   the tests of the crate weir-water. Only that crate is built, incrementally,
#                      over what `make test` has built. A folder of node/src is tested likewise.
#   STORIES=1, or a word that names no crate: every test with that word in its module path, stories
#                      too. All our crates are built incrementally (.cargo/edit.toml), so tests that
#                      judge sound or load may fail here and pass in `make test`.
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

feature=${1//-/_}
[[ $feature =~ ^[a-z0-9_]+$ ]] || not_started "请写一个词，例如 make test-water" \
    "give one word, as in make test-water"

bash ops/scripts/setup.sh test
crate=weir-${feature//_/-}
if [[ -z ${STORIES:-} ]] && grep -q "^$crate = { path" Cargo.toml node/Cargo.toml; then
    # The other packages are named so that dependencies keep the features that they were built with.
    test_as_edited "$crate" --lib -p "$crate" -p weir -p weir-tests -p xtask -E "package(=$crate)"
    exit
elif [[ -z ${STORIES:-} && -d node/src/$feature ]]; then
    test_as_edited weir --workspace --bin weir -E "test(/^$feature::/)"
    exit
fi
edit=(--config .cargo/edit.toml --workspace --locked)
cargo build "${edit[@]}" --profile weir --lib --bins --tests --examples
exec cargo nextest run "${edit[@]}" --cargo-profile weir --no-tests fail \
    -E "test(/(^|::|_)${feature}s?(::|_[a-z_]*::)/) or binary_id(/^weir-${feature//_/-}\$/)"
