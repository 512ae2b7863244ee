"""Drives one real node from its own description: no 500, no answer outside its schema.

Usage: drive.py WEIR [options of `schemathesis run`], in a network namespace that has only loopback.
Random requests seldom get past a rule, so the rows of the table of rights are played first. They
reach the answers of success, and leave records whose ids Schemathesis is then given.
"""

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import jsonschema_rs
import requests
import schemathesis

HERE = Path(__file__).resolve().parent
RIGHTS = HERE.parent / "stories/between/water/rights"
ORIGIN = "https://127.0.0.1:8443"
API = ORIGIN + "/api/v1"
# The second one reviews what the first one may not, having drafted it.
PEOPLE = ["lin.guodong", "hq.a"]
PASSWORD = "a-long-enough-password"
CERTIFICATE = "data/https/cert.pem"
TIMEOUT_S = 60
# A "setup" row may need what follows a moment after the row before it, such as an alarm.
SETUP_DELAY_S = 2
ROWS_SUCCEEDING_MIN = 70
CHECKS = (
    "no_internal_error,still_signed_in,status_code_conformance,content_type_conformance,"
    "response_headers_conformance,response_schema_conformance"
)
NODE = """
name = "hq1"
site = "HQ"
data = "{folder}/data"
listen = "127.0.0.1:7400"
https = "127.0.0.1:8443"
[webrtc]
listen = "127.0.0.1:8444"
[sip]
listen = "127.0.0.1:5060"
rtp = [20000, 20399]
"""
PDF = (
    "%PDF-1.4\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n"
    "2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n"
    "3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents 4 0 R>>endobj\n"
    "4 0 obj<</Length 20>>stream\n100 500 200 200 re f\nendstream endobj\n"
    "trailer<</Root 1 0 R>>\n%%EOF\n"
)


def command(weir, *words, typed=""):
    """Repeats a command until the node, which may still be starting, carries it out."""
    deadline = time.monotonic() + TIMEOUT_S
    line = [weir, *words, "-s", "data/weir.sock"]
    while (done := subprocess.run(line, input=typed, text=True, capture_output=True)).returncode:
        if time.monotonic() > deadline:
            sys.exit(f"{line}: {done.stdout}{done.stderr}")
        time.sleep(1)


def signed_in(weir, person):
    command(weir, "person", "passwd", person, typed=PASSWORD + "\n")
    browser = requests.Session()
    browser.verify, browser.trust_env = CERTIFICATE, False
    browser.headers["Content-Type"] = "application/json"
    asked = {"person": person, "password": PASSWORD}
    browser.post(API + "/session", json=asked, timeout=TIMEOUT_S).raise_for_status()
    return browser


def play_rights(browsers, description):
    """Returns the ids that the rows have kept, by name."""
    api = schemathesis.openapi.from_dict(description)
    kept = {"who": "key", "pdf": PDF, "tomorrow": int(time.time() + 86_400) * 1000}
    succeeded = 0
    for row in RIGHTS.with_suffix(".txt").read_text().splitlines():
        if not row or row.startswith("#"):
            continue
        row, _, keeps = row.partition(" -> ")
        for name, value in kept.items():
            row = row.replace(f"${name}", str(value))
        who, method, path, body = (row + " ").split(" ", 3)
        operation = api.find_operation_by_path(method, "/api/v1" + path.partition("?")[0])
        if who == "setup":
            time.sleep(SETUP_DELAY_S)
        for browser in browsers:
            answer = browser.request(method, API + path, data=body.encode(), timeout=TIMEOUT_S)
            assert answer.status_code != 500, f"{row}: {answer.text}"
            operation.validate_response(answer)
            if answer.ok:
                succeeded += 1
                kept.update(part_of(answer, *keeps.split()) if keeps else {})
                break
    print(f"{succeeded} rows of the table of rights have succeeded", flush=True)
    assert succeeded >= ROWS_SUCCEEDING_MIN
    return kept


def part_of(answer, name, pointer):
    value = answer.json()
    for key in pointer.split("/")[1:]:
        if not value:
            return {}
        value = value[int(key) if isinstance(value, list) else key]
    return {name: value}


def check_events(browser, description, path, last):
    """Schemathesis would wait for the end of a stream. This reads one up to the event `last`."""
    operation = description["paths"]["/api/v1" + path.partition("?")[0]]["get"]
    reference = operation["responses"]["200"]["content"]["text/event-stream"]["x-events"]["$ref"]
    components = description["components"]
    events = components["schemas"][reference.rpartition("/")[2]]["properties"]
    deadline, name = time.monotonic() + TIMEOUT_S, None
    with browser.get(API + path, stream=True, timeout=TIMEOUT_S) as stream:
        stream.raise_for_status()
        for line in stream.iter_lines(chunk_size=None):
            field, _, value = line.decode().partition(": ")
            if field == "event":
                name = value
            elif field == "data":
                schema = events[name] | {"components": components}
                jsonschema_rs.validate(schema, json.loads(value))
                if name == last:
                    return
            if time.monotonic() > deadline:
                break
    sys.exit(f"{path} has sent no event {last}")


def run_schemathesis(browser, kept, options):
    line = [
        *(Path(sys.executable).with_name("schemathesis"), "run", "openapi.json", "--url", ORIGIN),
        *("--tls-verify", CERTIFICATE, "--request-timeout", str(TIMEOUT_S), "--checks", CHECKS),
        *("--header", f"Cookie: weir-session={browser.cookies['weir-session']}"),
        *("--exclude-path", "/api/v1/events", "--exclude-path", "/api/v1/changes"),
        *("--exclude-name", "DELETE /api/v1/session"),
        *("--phases", "coverage,fuzzing", "--suppress-health-check", "all", "--warnings", "off"),
        *("--generation-with-security-parameters", "false", *options),
    ]
    # Nothing else of the environment: it may name a proxy.
    environment = {
        "SCHEMATHESIS_HOOKS": str(HERE / "hooks.py"),
        "PYTHONPYCACHEPREFIX": str(Path(sys.prefix, "bytecode")),
        "KEPT_IDS": json.dumps(kept),
    }
    return subprocess.run(line, env=environment).returncode


def drive(weir, options):
    parts = [HERE / "directory.toml", RIGHTS.with_suffix(".toml")]
    Path("directory.toml").write_text("\n".join(part.read_text() for part in parts))
    command(weir, "apply", "-f", "directory.toml")
    browsers = [signed_in(weir, person) for person in PEOPLE]
    description = browsers[0].get(API + "/openapi.json", timeout=TIMEOUT_S).json()
    Path("openapi.json").write_text(json.dumps(description))
    code = run_schemathesis(browsers[0], play_rights(browsers, description), options)
    check_events(browsers[0], description, "/events", last="phone")
    check_events(browsers[0], description, "/changes?after=1", last="change")
    return code


def main(weir, *options):
    if len(subprocess.check_output(["ip", "-oneline", "link", "show", "up"]).splitlines()) != 1:
        sys.exit("random requests make a node call and write to anybody; use make accept-api")
    weir = Path(weir).resolve()
    with tempfile.TemporaryDirectory() as folder, open(Path(folder, "log"), "w") as log:
        os.chdir(folder)
        Path("node.toml").write_text(NODE.format(folder=folder))
        subprocess.run([weir, "init", "-c", "node.toml", "--profile", "lan"], check=True)
        with subprocess.Popen([weir, "run", "-c", "node.toml"], stdout=log, stderr=log) as node:
            try:
                code = drive(weir, options)
            finally:
                node.terminate()
                _, panicked, rest = Path("log").read_text(errors="replace").partition("panicked at")
                print(panicked + rest[:2000])
    return 1 if panicked else code


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
