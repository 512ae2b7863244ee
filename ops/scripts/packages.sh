#!/usr/bin/env bash
# Sees to Debian packages: packages.sh GROUP…, with the groups below; packages.sh list GROUP…
# only names them.
# Root installs what is missing; a person with sudo is shown the exact line and
# asked; anyone else is shown the line, and nothing is changed.
#
#   WEIR_PACKAGES=there   they are, under other names: look for none (not Debian)
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

# RocksDB and its bindings, the linker, what the media worker is built with, and
# what browsers' video is encrypted with.
build=(clang g++ git libclang-dev libgstreamer-plugins-base1.0-dev libgstreamer1.0-dev libopus-dev
    libssl-dev make pkg-config)
# What the media worker decodes, encodes (H.264: ugly) and is bounded with
# (prlimit), the voice that speaks texts; the demo's children end with it (setpriv). The
# address of a site with two nodes: it moves (ip), is told (arping), and whoever takes it
# asks first whether it is not cut off itself (ping). What backups are encrypted with (age).
# The font of reports in PDF. The authorities of mail servers and webhooks.
run=(
    age ca-certificates espeak-ng fonts-wqy-microhei gstreamer1.0-libav gstreamer1.0-plugins-base
    gstreamer1.0-plugins-good gstreamer1.0-plugins-ugly iproute2 iputils-arping iputils-ping
    util-linux
)
# The font of reports with rare characters in names.
run+=(fonts-wqy-zenhei)
# What `weir voice install` and the natural voice run on.
run+=(python3-venv)
# The modem of faxes, and what renders a PDF for them, with the maps of Chinese fonts.
run+=(libspandsp2 poppler-data poppler-utils)
# The demo's cameras (gst-rtsp-server from Python), with H.265 and a drone's RTMP (bad).
demo=(
    gir1.2-gst-plugins-base-1.0 gir1.2-gst-rtsp-server-1.0 gstreamer1.0-plugins-bad
    gstreamer1.0-plugins-ugly python3-gi
)
# The certificate of the demo's edge.
demo+=(openssl)
# A browser; the power-cut test's disk image; address and
# link tools for the stories; recordings in many formats (gst-launch), and `kill`;
# telephones (baresip, sipp, and what PJSIP's Python side is installed with); the data that
# releases left (xz); a mail server (aiosmtpd) and its certificate (openssl).
# The fuzzers need nothing more: libFuzzer comes with its crate.
test=(
    baresip-core chromium e2fsprogs gstreamer1.0-tools iproute2 mount procps
    openssl prometheus python3-aiosmtpd python3-venv sip-tester util-linux xz-utils
)
# What a fake fax machine has printed is read with tiff2pdf.
test+=(libtiff-tools)
# A bureau's tables in a file, read through ODBC.
test+=(libodbc2 libsqliteodbc sqlite3)
# The carrier and the old exchange of `make accept-office`.
office=(kamailio)
# What steps the clock of one node, for `make accept-disaster`.
disaster=(libfaketime)
# What converts map data and judges areas, for `make accept-desk`.
maps=(gdal-bin)
# The second browser of `make accept-video`.
video=(firefox-esr)
# A bureau's hydrological databases, for the water stories.
databases=(mariadb-client-core mariadb-server-core odbc-mariadb odbc-postgresql postgresql)
# The peers that benchmarks are held against: a store; a registrar with its relay; SRT
# (bad), with what makes the picture; a server for meetings, and the browser that is timed.
bench=(etcd-server iproute2 util-linux)
bench_voice=(iproute2 kamailio rtpengine-daemon util-linux)
bench_video=(
    gstreamer1.0-plugins-bad gstreamer1.0-plugins-base gstreamer1.0-plugins-ugly gstreamer1.0-tools
    chromium iproute2 janus util-linux
)

# What packages and their repository are made with, and held against Debian's rules.
package=(apt-utils debhelper gnupg lintian)

only_list=0
if [[ ${1:-} == list ]]; then
    only_list=1
    shift
fi
wanted=()
for group in "$@"; do
    case $group in
    build) wanted+=("${build[@]}") ;;
    run) wanted+=("${run[@]}") ;;
    demo) wanted+=("${demo[@]}") ;;
    test) wanted+=("${test[@]}") ;;
    package) wanted+=("${package[@]}") ;;
    office) wanted+=("${office[@]}") ;;
    disaster) wanted+=("${disaster[@]}") ;;
    video) wanted+=("${video[@]}") ;;
    maps) wanted+=("${maps[@]}") ;;
    databases) wanted+=("${databases[@]}") ;;
    bench) wanted+=("${bench[@]}") ;;
    bench-voice) wanted+=("${bench_voice[@]}") ;;
    bench-video) wanted+=("${bench_video[@]}") ;;
    *)
        echo "packages.sh: no group '$group'" >&2
        exit 2
        ;;
    esac
done
if [[ $only_list == 1 ]]; then
    printf '%s\n' "${wanted[@]}"
    exit 0
fi
[[ ${#wanted[@]} -gt 0 && ${WEIR_PACKAGES:-} != there ]] || exit 0

command -v dpkg-query >/dev/null || not_started \
    "本机不是 Debian，请自行安装相当于以下的软件包，再运行 WEIR_PACKAGES=there make …：${wanted[*]}" \
    "this is not Debian; install the equivalents of these, then run WEIR_PACKAGES=there make …: ${wanted[*]}"

missing=()
for package in "${wanted[@]}"; do
    installed "$package" || missing+=("$package")
done
[[ ${#missing[@]} -gt 0 ]] || exit 0

install="apt-get install -y --no-install-recommends ${missing[*]}"
line="apt-get update && $install"
# Only its promtool is wanted, and Debian starts what it installs, open to everybody.
hush=()
if [[ " ${missing[*]} " == *' prometheus '* && -d /run/systemd/system ]]; then
    hush=(systemctl disable --now prometheus)
    line+=" && ${hush[*]}"
fi

if [[ $(id -u) == 0 ]]; then
    say "正在安装：${missing[*]}" "Installing: ${missing[*]}"
    export DEBIAN_FRONTEND=noninteractive
    apt-get -o Acquire::Retries=3 update
    apt-get -o Acquire::Retries=3 install -y --no-install-recommends "${missing[@]}"
    [[ ${#hush[@]} == 0 ]] || "${hush[@]}"
    exit 0
fi

if command -v sudo >/dev/null && [[ -t 0 && -t 1 ]]; then
    # A proxy that only the environment names would be dropped.
    keep=--preserve-env=http_proxy,https_proxy,no_proxy
    say "缺少软件包，需要运行：" "Packages are missing. This would be run:"
    printf '    sudo %s sh -c "%s"\n' "$keep" "$line"
    read -r -p "现在运行？ Run it now? [y/N] " answer
    if [[ $answer == [yY]* ]]; then
        sudo "$keep" sh -c "$line"
        exit 0
    fi
fi
not_started "缺少软件包，请以 root 运行：$line" "packages are missing; as root, run: $line"
