#!/usr/bin/env bash
# Installs Kamailio for the stories of office telephones, which start their own. Debian starts what
# it installs; one that somebody else installed is left alone.
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

if [[ ${WEIR_PACKAGES:-} != there ]] && ! installed kamailio; then
    bash ops/scripts/packages.sh office
    [[ ! -d /run/systemd/system ]] || systemctl disable --now kamailio || true
fi
