#!/usr/bin/env bash
# Every proptest FUZZ_ROUNDS (10) times, with other dice than `make test` has, which are
# printed, then every fuzz target of tests/fuzz for FUZZ_SECONDS (30). FUZZ=proptests for
# the ones alone, FUZZ=name for one of the others. What was learned is kept in
# target/corpus, a crash in target/crashes.
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

seconds=${FUZZ_SECONDS:-30}
rounds=${FUZZ_ROUNDS:-10}
bash ops/scripts/setup.sh run

# What nextest calls the modules that hold proptests.
proptests() {
    local file name module
    grep -rl 'proptest!' --include='*.rs' consensus media node/{edge,rules} node/features/{map,footage} |
        while IFS= read -r file; do
            name=$(sed -n 's/^name = "\(.*\)"$/\1/p' "${file%%/src/*}/Cargo.toml" | head -n 1)
            module=${file#*/src/}
            module=${module%.rs}
            printf '(package(%s) and test(/^%s::/))\n' "$name" "${module//\//::}"
        done | paste -sd '|'
}

# More cases for those that do not say how many; new dice in every round for all.
throw_dice() {
    local first round again
    local crates=(-p weir-model -p weir-dispatch -p weir-media-rules -p weir-transport -p weir-consensus
        -p weir-media -p weir-sip -p weir-video -p weir-rules -p weir-map -p weir-footage
        -p weir-edge)
    local run=(cargo nextest run --locked --cargo-profile weir)
    first=${PROPTEST_RNG_SEED:-$(od -An -N4 -tu4 /dev/urandom | tr -d ' ')}
    bash ops/scripts/toolchain.sh test
    for ((round = 0; round < rounds; round++)); do
        again=(PROPTEST_RNG_SEED=$((first + round)) PROPTEST_CASES=2000)
        say "性质测试：${again[*]}" "Proptests: ${again[*]}"
        env "${again[@]}" "${run[@]}" "${crates[@]}" --lib --no-fail-fast --status-level fail \
            -E "$(proptests)" && continue
        say "重现：${again[*]} ${run[*]} -E 'test(=失败的测试)'" \
            "to see it again: ${again[*]} ${run[*]} -E 'test(=what failed)'"
        exit 1
    done
    say "$rounds 轮性质测试全部通过" "$rounds rounds of proptests passed"
}

[[ -n ${FUZZ:-} && $FUZZ != proptests ]] || throw_dice
[[ ${FUZZ:-} != proptests ]] || exit 0

if ! cargo fuzz --version >/dev/null 2>&1; then
    say "正在安装 cargo-fuzz" "Installing cargo-fuzz"
    CARGO_PROFILE_RELEASE_OPT_LEVEL=1 CARGO_PROFILE_RELEASE_LTO=off \
        CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16 cargo install --locked cargo-fuzz@0.13.2 ||
        not_started "cargo-fuzz 安装失败，原因见上" "cargo-fuzz did not install; the reason stands above"
fi

# Coverage and sanitizer flags are unstable; this lets the stable compiler take them.
export RUSTC_BOOTSTRAP=1
fuzz=(--fuzz-dir tests/fuzz)
targets=${FUZZ:-$(cargo fuzz list "${fuzz[@]}")}
for target in $targets; do
    say "模糊测试 $target，$seconds 秒" "Fuzzing $target for $seconds s"
    mkdir -p "target/corpus/$target" "target/crashes/$target"
    cargo fuzz run "${fuzz[@]}" --target-dir target/fuzz "$target" "target/corpus/$target" -- \
        -max_total_time="$seconds" -rss_limit_mb=2048 -timeout=10 \
        -artifact_prefix="$PWD/target/crashes/$target/" -verbosity=0 -print_final_stats=1
done
say "没有发现崩溃：$(tr '\n' ' ' <<<"$targets")" "no crash found: $(tr '\n' ' ' <<<"$targets")"
