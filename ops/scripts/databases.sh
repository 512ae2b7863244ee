#!/usr/bin/env bash
# Installs the database servers of the water stories and `make bench-readings`, which start their
# own. Debian starts what it installs; a server that somebody else installed is left alone.
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

[[ ${WEIR_PACKAGES:-} != there ]] || exit 0
is_new=0
installed postgresql || is_new=1
bash ops/scripts/packages.sh databases
[[ $is_new == 0 || ! -d /run/systemd/system ]] || systemctl disable --now postgresql || true
