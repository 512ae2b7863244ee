#!/usr/bin/env bash
# `make accept`: plays every story for its results, then a short soak and a short test of speech,
# on the programs that `make test` builds, and prints a table. Timing and the long forms are judged
# by `make accept-NAME` (accept.sh). What has passed with the same sources is not played again.
#
#   ACCEPT_ONLY=PATTERN   only the names that match, such as '^(fax::|soak)'
#   ACCEPT_AGAIN=1        forgets what has passed
#   ACCEPT_SLOTS=N        for the stories that `make test` leaves out; 2 plays one at a time
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

[[ $(id -u) == 0 ]] || not_started "验收须以 root 运行（挂载磁盘映像、新建网络命名空间）" \
    "the stories need root (disk images, network namespaces)"
# A result is kept for these sources, so nothing else may change what is played.
unset WEIR_JUDGE_TIMING WEIR_PROGRAMS WEIR_KILLS WEIR_PAIR_CALLS DEMO_BREAK DESK_ONLY FAULTS_ONLY \
    "${!WEIR_LONG_@}" "${!WEIR_OLD_@}" "${!SPEECH_@}"

edits=$({
    git diff --binary HEAD
    git ls-files -z --others --exclude-standard | xargs -0r sha256sum --
} | sha256sum)
log=$weir_cache/accept/$(git rev-parse --short=12 HEAD)-${edits:0:8}.log
mkdir -p "${log%/*}"
[[ -z ${ACCEPT_AGAIN:-} ]] || rm -f "$log"
touch "$log"

stories=(--workspace --locked --cargo-profile weir --color never -E 'binary_id(weir-tests::stories)')

list() {
    cargo nextest list "${stories[@]}" --message-format oneline "$@" | awk '{ print $NF }'
}

# Adds to each name on standard input its last verdict in the log (or "-") and its seconds.
# With an exact time, SLOW is what nextest says of a test that took long and passed.
verdicts() {
    local line='^ *([A-Z][A-Z0-9 +-]*) \[ *([0-9.]+)s\] .*weir-tests::[a-z]+ ([^ ]+)$'
    awk -F '\t' 'FILENAME != "-" { last[$1] = ($2 == "SLOW" ? "PASS" : $2) FS $3; next }
        NF { print $1 FS ($1 in last ? last[$1] : "-" FS 0) }' \
        <(sed -En "s/$line/\3\t\1\t\2/p" "$log") -
}

# Keeps the names on standard input that are chosen and have not passed.
due() {
    { grep -Fx -f <(echo "$chosen") || true; } | verdicts | awk -F '\t' '$2 != "PASS" { print $1 }'
}

# play_stories SLOTS NAMES
play_stories() {
    local names
    readarray -t names < <(due <<<"$2")
    [[ ${#names[@]} -gt 0 ]] || return 0
    cargo nextest run "${stories[@]}" --ignore-default-filter --test-threads "$1" \
        --status-level pass --final-status-level none --failure-output immediate \
        -- --exact "${names[@]}" 2>&1 | tee -ia "$log" || true
}

# play_program NAME COMMAND…: builds the program NAME, and logs a verdict in nextest's form.
play_program() {
    local name=$1 began=$SECONDS verdict=PASS
    [[ -n $(due <<<"$name") ]] || return 0
    { build_as_tested --features weir-tests/soak,weir-tests/speech --bin "$name" && "${@:2}"; } 2>&1 |
        tee -ia "$log" || verdict=FAIL
    printf '\n%s [%ss] weir-tests::bin %s\n' "$verdict" $((SECONDS - began)) "$name" | tee -a "$log"
}

# A row for each module of stories. It fails unless all have passed.
table() {
    printf '\n日志 log: %s\n\n' "$log"
    verdicts <<<"$chosen" | awk -F '\t' '
        {
            row = $1; sub(/::.*/, "", row)
            if (!(row in seconds)) rows[++count] = row
            kind = $2 == "PASS" ? "passed" : $2 == "-" ? "left" : "failed"
            seconds[row] += $3; of[row, kind]++; all[kind]++
            if (kind == "failed") failures = failures $2 " " $1 "\n"
        }
        END {
            printf "%-21s %6s %6s %6s %7s\n", "", "passed", "failed", "left", "minutes"
            for (i = 1; i <= count; i++) {
                row = rows[i]
                verdict = of[row, "failed"] ? "FAIL" : of[row, "left"] ? "-" : "PASS"
                printf "%-4s %-16s %6d %6d %6d %7.1f\n", verdict, row,
                    of[row, "passed"], of[row, "failed"], of[row, "left"], seconds[row] / 60
            }
            printf "\n%s%d passed, %d failed, %d skipped\n", failures,
                all["passed"], all["failed"], all["left"]
            exit all["passed"] != NR
        }'
}

bash ops/scripts/setup.sh test
bash ops/scripts/kamailio.sh
bash ops/scripts/packages.sh disaster maps
build_as_tested --lib --bins --tests

usual=$(list)
every=$(list --ignore-default-filter)
[[ -n $usual ]] || not_started "nextest 没有列出任何测试" "nextest lists no story"
chosen=$(printf '%s\n' "$every" soak speech | grep -E -- "${ACCEPT_ONLY:-.}") ||
    not_started "没有名称符合 ACCEPT_ONLY" "no name matches ACCEPT_ONLY"
trap 'table || true; exit 130' INT TERM

# The long ones come first, since nothing else has played them.
play_stories "${ACCEPT_SLOTS:-$((2 * $(nproc)))}" "$(grep -Fxv -f <(echo "$usual") <<<"$every")"
play_stories "$test_slots" "$usual"
play_program soak env SOAK_MINUTES=3 TMPDIR="${TMPDIR:-/var/tmp}" CARGO_MANIFEST_DIR="$PWD/tests" \
    target/weir/soak
play_program speech env SPEECH_VOICES=natural SPEECH_SENTENCES=8 WEIR_PROGRAMS="$PWD/target/weir" \
    bash ops/scripts/speech.sh
table
