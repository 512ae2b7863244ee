#!/usr/bin/env bash
# The API's description.
#
#   api.sh generate   write openapi.json from the routes, and the console's types from that
#   api.sh accept     drive a real node from it with Schemathesis; as root
#     API_EXAMPLES=25 random requests for each route; API_SEED=N repeats a run
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

version=4.32.5
place=$weir_cache/schemathesis-$version

install_schemathesis() {
    [[ ! -x $place/bin/schemathesis ]] || return 0
    say "正在安装 Schemathesis $version" "Installing Schemathesis $version"
    /usr/bin/python3 -m venv "$place"
    "$place/bin/pip" install --quiet --disable-pip-version-check --no-input --no-compile \
        --only-binary :all: "schemathesis==$version" || not_started \
        "Schemathesis 下载不到，请检查网络与 pip 的源设置" \
        "Schemathesis cannot be fetched; check the network and pip's index settings"
}

case ${1:-} in
generate)
    bash ops/scripts/setup.sh test
    WEIR_WRITE_OPENAPI=$PWD/node/web/src/openapi.json test_as_edited weir --workspace --bin weir \
        description_is_what_the_routes_say
    bash ops/scripts/browser.sh types
    ;;
accept)
    unshare --net true || not_started "需要 root 才能建立网络命名空间" "a network namespace needs root"
    bash ops/scripts/setup.sh test
    install_schemathesis
    # As tested, and no release: an overflow must show.
    build_as_tested --bin weir
    exec unshare --net sh -c 'ip link set lo up && exec "$@"' - "$place/bin/python" \
        tests/api/drive.py target/weir/weir --max-examples "${API_EXAMPLES:-25}" \
        ${API_SEED:+--seed "$API_SEED"}
    ;;
*)
    echo "api.sh: generate or accept, not '${1:-}'" >&2
    exit 2
    ;;
esac
