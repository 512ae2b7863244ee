"""The demo's SMS provider, its group robot, its carrier and the hotline's callers, in one process.

outside.py ADDRESS SECRET FOLDER: the carrier listens at ADDRESS, SECRET is the password of all,
and FOLDER holds the provider's switches. It writes one JSON object a line to standard output, first
the ports and then what each of them took.
"""

import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import callers
import ims_carrier
import sms_providers

writing = threading.Lock()


def note(**entry):
    with writing:
        print(json.dumps(entry), flush=True)


class Robot(BaseHTTPRequestHandler):
    """Answers as WeCom does."""

    def do_POST(self):
        post = json.loads(self.rfile.read(int(self.headers["content-length"])))
        has_key = self.path.endswith(f"?key={secret}")
        if has_key:
            note(by="robot", text=post["text"]["content"])
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"errcode": 0 if has_key else 93000}).encode())

    def log_message(self, *_words):
        pass


address, secret, folder = sys.argv[1:]
sms_providers.is_reliable = True
carrier = ims_carrier.Carrier(address, secret, note)
robot = ThreadingHTTPServer(("127.0.0.1", 0), Robot)
threading.Thread(target=robot.serve_forever, daemon=True).start()
sms = sms_providers.serve(folder, secret, note)
note(by="start", carrier=carrier.port, sms=sms, robot=robot.server_port)
callers.start(carrier)
carrier.run()
