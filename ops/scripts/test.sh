#!/usr/bin/env bash
# Set-up, check and every test but the longest (.config/nextest.toml), then what each stage took.
# The last line is `N passed, N failed, N skipped`; a stage before the tests that fails counts as
# one failed. It skips nothing else unasked, so it must run as root.
#
#   WEIR_SKIP=wan   leave out tests in modules named `wan`; they count as skipped
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

budget_cold_min=45
budget_warm_min=15

case ${WEIR_SKIP:-} in
'') filter='all()' ;;
wan) filter='not test(/(^|::)wan::/)' ;;
*) not_started "WEIR_SKIP 只能是 wan" "WEIR_SKIP may only be wan" ;;
esac
# Better said now than by each of those tests in the end.
[[ $(id -u) == 0 ]] || not_started \
    "全部测试须以 root 运行（挂载磁盘映像、新建网络命名空间）；普通用户请用 make check" \
    "all tests need root (disk images, network namespaces); make check does not"

scratch=$(mktemp -d)
checks=
trap 'rm -rf "$scratch"; [[ -z $checks ]] || kill -- "-$checks" 2>/dev/null' EXIT

stages=()
note() {
    stages+=("$(printf '%6s min  %s' "$(minutes "$2")" "$1")")
}

# The end: what each stage took, then the counts.
finish() {
    local code=$1 passed=$2 failed=$3 skipped=$4 kind=warm budget=$budget_warm_min verdict=within
    [[ -e $scratch/cold ]] && kind=cold budget=$budget_cold_min
    [[ $SECONDS -gt $((budget * 60)) ]] && verdict=OVER
    echo
    printf '%s\n' "${stages[@]}"
    printf '%6s min  in all: %s run, %s the budget of %s min\n' \
        "$(minutes "$SECONDS")" "$kind" "$verdict" "$budget"
    printf 'proptests: PROPTEST_RNG_SEED=%s\n' "$(proptest_seed)"
    printf '%s passed, %s failed, %s skipped\n' "$passed" "$failed" "$skipped"
    exit "$code"
}

# Passes lines on and keeps the second at which the last crate from a registry
# began: ours name their folder in parentheses.
watch_crates() {
    local line
    echo 0 >"$scratch/crates_until"
    while IFS= read -r line; do
        printf '%s\n' "$line"
        [[ $line =~ ^\ *Compiling\ [^\(]*$ ]] && echo $((SECONDS - stage_started)) >"$scratch/crates_until"
    done
    return 0
}

# Set-up. Cold: nothing of an earlier build is there.
# A fresh clone is warm where the shared folder of builds is.
compgen -G "$weir_cache/rocksdb/*/librocksdb.a" >/dev/null && [[ -d $weir_cache/target/weir/deps ]] ||
    touch "$scratch/cold"
[[ -e target ]] || fresh=1
stage_started=$SECONDS
bash ops/scripts/setup.sh test | tee "$scratch/setup" || exit "${PIPESTATUS[0]}"
rocksdb_s=$(sed -n 's/^setup: .*, \([0-9]*\)s RocksDB$/\1/p' "$scratch/setup")
note "set-up" $((SECONDS - stage_started - rocksdb_s))
note "RocksDB" "$rocksdb_s"
[[ -z ${fresh:-} ]] || bash ops/scripts/times.sh restore

stage_started=$SECONDS
checked=0
bash ops/scripts/check.sh format tidy || checked=1
note "check (format, tidy)" $((SECONDS - stage_started))
[[ $checked == 0 ]] || finish 1 0 1 0

stage_started=$SECONDS
built=0
# What nextest runs and no more: --all-targets would make a benchmark, which tests
# nothing, of every program and library that says test = false.
cargo build --workspace --locked --lib --bins --tests --examples --profile weir --color never 2>&1 |
    watch_crates || built=1
crates_s=$(<"$scratch/crates_until")
note "crates" "$crates_s"
note "own code" $((SECONDS - stage_started - crates_s))
[[ $built == 0 ]] || finish 1 0 1 0
bash ops/scripts/times.sh keep

# Processor time of this machine so far, in hundredths of a second: had, and wanted but taken
# away by the host for its other guests (proc(5), "steal").
processor() {
    awk '/^cpu / { print $2 + $3 + $4 + $7 + $8, $9; exit }' /proc/stat
}
# Percent of what was wanted since `processor` said "$1 $2".
taken_since() {
    local now
    read -ra now < <(processor)
    echo $((100 * (now[1] - $2) / (now[0] - $1 + now[1] - $2 + 1)))
}

stage_started=$SECONDS
# Given this list, nextest does not wait for clippy's lock on the builds.
cargo nextest list --workspace --locked --cargo-profile weir --list-type binaries-only \
    --message-format json >"$scratch/binaries"
tests=(--binaries-metadata "$scratch/binaries" --color never)

# Stories wait for much of their time. The slow checks get only what they leave of the processor.
# The kernel shares it out among process sessions first, and each browser has its own (sched(7)).
setsid bash -c '{ echo 19 >/proc/self/autogroup; } 2>/dev/null
    exec chrt --idle 0 bash ops/scripts/check.sh console clippy' </dev/null >"$scratch/checks" 2>&1 &
checks=$!

ran=0
read -ra before < <(processor)
cargo nextest run "${tests[@]}" --test-threads "$test_slots" -E "$filter" 2>&1 |
    tee "$scratch/tests" || ran=$?
note "tests (the host took $(taken_since "${before[@]}") % of the processor)" $((SECONDS - stage_started))

stage_started=$SECONDS
wait "$checks" || ran=1
checks=
cat "$scratch/checks"
note "the rest of the check (console, clippy)" $((SECONDS - stage_started))

read -r run passed < <(counts "$scratch/tests")
[[ $run -gt 0 ]] || finish 1 0 1 0
failed=$((run - passed))
# nextest says nothing of ignored tests that a filter leaves out as well.
all=$(cargo nextest list "${tests[@]}" --run-ignored all --message-format oneline 2>/dev/null | grep -c .)
skipped=$((all - run))
if [[ -z ${WEIR_SKIP:-} && $skipped -gt 0 ]]; then
    say "有 $skipped 个测试未被请求而被跳过" "$skipped tests were skipped that nobody asked to skip"
    ran=1
fi
# A lint, a skip unasked or a runner that stopped is a failure, though no test failed.
[[ $ran == 0 || $failed -gt 0 ]] || failed=1
finish "$ran" "$passed" "$failed" "$skipped"
