"""The demo's SMS provider and carrier, in one process.

outside.py ADDRESS SECRET: the carrier listens at ADDRESS, and SECRET is the password of both. It
writes one JSON object a line to standard output, first the ports and then what each of them took.
"""

import json
import sys
import threading

import ims_carrier
import sms_providers

writing = threading.Lock()


def note(**entry):
    with writing:
        print(json.dumps(entry), flush=True)


address, secret = sys.argv[1:]
carrier = ims_carrier.Carrier(address, secret, note)
note(by="start", carrier=carrier.port, sms=sms_providers.serve(".", secret, note))
carrier.run()
