#!/usr/bin/env bash
# Whether the code may be handed in: format, house rules, lints, pure tests.
# A part that fails does not stop the others, so one run names everything. It changes no file.
#
#   check.sh [format] [tidy] [console] [clippy] [rules]   these parts; all, if none is named
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

# Crates that only decide; their tests take seconds.
pure=(-p weir-model -p weir-dispatch -p weir-rules -p weir-media-rules)

# The fuzz targets are a workspace of their own.
format() {
    cargo fmt --all --check && cargo fmt --manifest-path tests/fuzz/Cargo.toml --check
}

# With the whole workspace named, derives have the features that later builds need.
tidy() {
    cargo build --quiet --locked --profile weir --workspace --bin xtask &&
        target/weir/xtask tidy --self-test &&
        target/weir/xtask tidy
}

console() {
    bash ops/scripts/browser.sh check
}

# Every program: --all-targets would read each a second time, as a benchmark.
clippy() {
    cargo clippy --workspace --locked --lib --bins --tests --examples --profile weir \
        --features weir-tests/bench,weir-tests/demo,weir-tests/soak --quiet -- -D warnings
}

rules() {
    cargo nextest run "${pure[@]}" --locked --cargo-profile weir --status-level fail
}

parts=(format tidy console clippy rules)
failed=()
for part in "${@:-${parts[@]}}"; do
    [[ " ${parts[*]} " == *" $part "* ]] ||
        not_started "没有名为 $part 的检查，可用：${parts[*]}" "there is no check $part; there are: ${parts[*]}"
    started=$SECONDS
    "$part" || failed+=("$part")
    printf 'check: %s, %ss\n' "$part" $((SECONDS - started))
done

if [[ ${#failed[@]} -gt 0 ]]; then
    say "检查未通过：${failed[*]}" "check failed: ${failed[*]}"
    exit 1
fi
say "检查通过" "check passed"
