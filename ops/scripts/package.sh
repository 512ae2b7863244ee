#!/usr/bin/env bash
# Makes Debian packages of this checkout for machines like this one, and a folder for a stick from
# which they are installed offline: package.sh. All of it lies in target/package.
#
#   WEIR_PROFILE=weir   the quick build that tests use, to try the packaging
#   WEIR_STICK=0        no folder for a stick
#   WEIR_VOICE=1        the stick carries the natural voice too (some 170 MB, downloaded now)
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/scripts/say.sh

profile=${WEIR_PROFILE:-release}
out=$PWD/target/package
stage=$out/build
stick=$out/stick
programs=(weir demo fake-gb-device fake-gb-upper fake-onvif fake-people fake-radio fake-sms fake-speakers)

# A later commit is a later version: apt takes it for an upgrade. A release is its tag alone.
version() {
    local named
    named=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml | head -n 1)
    [[ $(git tag --points-at HEAD) == "v$named" ]] || named+=+$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M%S)
    echo "$named"
}

build() {
    local wanted=("${programs[@]/#/--bin=}")
    cargo build --locked --profile "$profile" -p weir -p weir-fakes -p weir-tests \
        --features weir-tests/demo "${wanted[@]}"
}

# The notices of every crate that is linked in. Debian has the Apache License's text already.
licences() {
    local folder
    cargo tree --locked --edges normal --prefix none -p weir -p weir-fakes -p weir-tests \
        --features weir-tests/demo --format '{p}' |
        awk '$2 ~ /^v/ && !/\(\// { print $1 "-" substr($2, 2) }' | sort -u |
        while read -r crate; do
            folder=$(echo "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/"$crate")
            printf '\n==== %s\n' "$crate"
            find "$folder" -maxdepth 2 -type f \( -iname 'licen[cs]e*' -o -iname 'copying*' -o -iname 'notice*' \) \
                ! -iname '*apache*' -print0 | sort -z | xargs -0r cat
        done
}

# Debian's names of what programs need beside their libraries. What is essential is not named.
depends() {
    printf '%s:Depends=' "$1"
    bash ops/scripts/packages.sh list "$1" | xargs dpkg-query -W -f '${Essential} ${Package}\n' |
        awk '$1 != "yes" { print $NF }' | paste -sd ','
}

# Lays out what ops/deploy/debian names.
lay_out() {
    local by
    by=$(git log -1 --format='%an <%ae>')
    rm -rf "$stage"
    mkdir -p "$stage"
    cp -r ops/deploy/debian "$stage/"
    sed -i "s/@MAINTAINER@/$by/" "$stage/debian/control"
    printf 'weir (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md.\n\n -- %s  %s\n' \
        "$(version)" "$by" "$(date -u -R -d "@$SOURCE_DATE_EPOCH")" >"$stage/debian/changelog"
    for program in "${programs[@]}"; do
        ln -f "target/$profile/$program" "$stage/$program" 2>/dev/null ||
            cp "target/$profile/$program" "$stage/$program"
    done
    cp ops/deploy/{node.toml.example,pair.conf,weir-demo,demo/*.{toml,geojson}} \
        tests/camera/{camera,river,scenery}.py \
        tests/receivers/{bureau,callers,gauge,ims_carrier,outside,sms_providers}.py \
        CHANGELOG.md "$stage/"
    # Messages of the program name these pages, and the pages name these files.
    mkdir "$stage/pages"
    git ls-files docs ops/deploy/{alerts.yml,grafana,demo} ops/speech/kokoro.py \
        CONTRIBUTING.md SECURITY.md | xargs cp --parents -t "$stage/pages"
    "$stage/weir" manual "$stage/manual"
    licences >"$stage/third-party-licences"
    { depends run; depends demo; } >"$stage/substvars"
    # An upgrade replaces the program; the node goes on from a link of its own, which its media
    # workers are started from, too.
    sed 's|^ExecStart=/usr/local/bin/weir |ExecStartPre=-+/bin/ln -f /usr/bin/weir /usr/lib/weir/weir\nExecStart=/usr/lib/weir/weir |' \
        ops/deploy/weir.service >"$stage/debian/weir.service"
    sed 's|/usr/local/bin/|/usr/bin/|' ops/deploy/weir-edge.service >"$stage/debian/weir.weir-edge.service"
}

# The builder's own, made at first use and kept outside of every checkout.
export GNUPGHOME=${XDG_DATA_HOME:-$HOME/.local/share}/weir/signing
signing_key() {
    mkdir -p -m 0700 "$GNUPGHOME"
    gpg --list-secret-keys --with-colons 2>/dev/null | grep -q '^sec' ||
        gpg --batch --quiet --passphrase '' --quick-generate-key "Weir packages, $(hostname)" ed25519 sign never
    gpg --quiet --list-keys --with-colons | awk -F: '/^fpr/ { print $10; exit }'
}

# The packages, all that a bare Debian 12 lacks for them, and a signed list of both.
fill_stick() {
    local fingerprint status=$out/no-package-is-installed
    mkdir -p "$stick/debian/partial"
    rm -f "$stick"/*.deb
    cp "$out"/*.deb "$stick/"
    : >"$status"
    local apt=(apt-get -qq --yes -o Dir::State::status="$status" -o Dir::Cache::archives="$stick/debian"
        -o Debug::NoLocking=1 -o APT::Sandbox::User=root)
    "${apt[@]}" install --download-only --no-install-recommends "$stick"/*.deb chrony
    "${apt[@]}" autoclean
    fingerprint=$(signing_key)
    (
        cd "$stick"
        rm -rf debian/partial debian/lock Release InRelease
        apt-ftparchive --db "$out/packages.db" packages . >Packages
        apt-ftparchive -o APT::FTPArchive::Release::Origin=Weir release . >"$out/Release"
        mv "$out/Release" Release
        gpg --batch --yes --clearsign --output InRelease Release
        gpg --batch --yes --export --output weir.gpg
    )
    sed "s/@FINGERPRINT@/$fingerprint/" ops/deploy/stick.txt >"$stick/README.txt"
}

# Does what its README.txt says, on a machine of mere folders, and installs nothing. The names of
# people's sticks have spaces.
try_stick() {
    local bare=$out/bare commands
    rm -rf "$bare"
    mkdir -p "$bare"/{apt/sources.list.d,lists/partial,run}
    ln -s "$stick" "$bare/USB DISK"
    printf '%s "%s";\n' Dir::Etc "$bare/apt" Dir::State::lists "$bare/lists" Dir::Cache "$bare" \
        Dir::State::status "$out/no-package-is-installed" >"$bare/apt.conf"
    commands=$(sed -n "s|/etc/apt|$bare/apt|g; s|/run/|$bare/run/|g; s|apt-get install|& --simulate|
        s|^    ||p; /^rm /q" "$stick/README.txt")
    cd "$bare/USB DISK"
    APT_CONFIG=$bare/apt.conf sh -eu -c "$commands" >"$out/stick.log" 2>&1 || {
        cat "$out/stick.log"
        exit 1
    }
    cd - >/dev/null
}

bash ops/scripts/setup.sh run
bash ops/scripts/packages.sh package
build
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
git diff --quiet HEAD || SOURCE_DATE_EPOCH=$(date +%s)
export SOURCE_DATE_EPOCH
lay_out
rm -f "$out"/*.deb
(cd "$stage" && debian/rules binary) >"$out/build.log" 2>&1 || {
    cat "$out/build.log"
    exit 1
}
lintian --allow-root --fail-on error,warning --suppress-tags no-manual-page "$out"/*.deb
made=("$out"/*.deb)
if [[ ${WEIR_STICK:-1} != 0 ]]; then
    fill_stick
    [[ ${WEIR_VOICE:-0} == 0 ]] || "$stage/weir" voice fetch "$stick/voice" >/dev/null
    try_stick
    made+=("$stick")
fi
say "软件包已生成：" "The packages are made:"
du -sh "${made[@]}"
