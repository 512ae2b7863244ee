"""gauge.py SOCKET LEVEL: reports a level of the demo's dam as a telemetry program does. Unlike a
person who types it, a program is not asked to confirm a jump."""

import json
import socket
import sys
import time
from http.client import HTTPConnection

STATION = "0062310101"

path, level = sys.argv[1:]
reading = {"station": STATION, "element": "level", "value": float(level)}
reading["at_ms"] = int(time.time()) * 1000
node = HTTPConnection("weir")
node.sock = socket.socket(socket.AF_UNIX)
node.sock.settimeout(10)
node.sock.connect(path)
body = json.dumps({"readings": [reading]})
node.request("POST", "/api/v1/readings", body, {"content-type": "application/json"})
answer = node.getresponse()
print(answer.read().decode())
sys.exit(answer.status >= 300)
