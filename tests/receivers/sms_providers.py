"""云MAS, Aliyun, Tencent and Huawei as their documents and client libraries describe them, and a
gateway at /limited that takes five messages a second and answers {"code":"103"} to more.

Each checks its signature; the account is ACCOUNT, and the secret is given to serve(). The template
T1 has three variables of up to 20 characters, and T2 one of up to 160.
By a number's last digit: 4 is reported as not
delivered, 5 is never reported, 6 is taken without an answer, and at Huawei 7 has two parts of which
only the first is reported. 云MAS posts its reports to the address in the file mas-reports.
Tencent refuses reports while there is a file no-reports, and has none for 94 before late-reports.
Aliyun refuses messages while there is a file no-balance.
"""

import base64
import hashlib
import hmac
import itertools
import json
import os
import threading
import time
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, quote, urlencode, urlsplit

ACCOUNT = "test-id"
CLOCKS_APART_S = 900
# Whether every message is delivered, whatever its last digit.
is_reliable = False
serials = itertools.count(1)
numbers = {}
taken_at = []
counting = threading.Lock()


def sha256(data):
    return hashlib.sha256(data).hexdigest()


def keyed(key, text):
    return hmac.digest(key, text.encode(), "sha256")


def fits(template, values):
    if template == "T2":
        return len(values) == 1 and 0 < len(values[0]) <= 160
    return template == "T1" and len(values) == 3 and all(0 < len(one) <= 20 for one in values)


def fate(serial):
    """True for delivered, False for not delivered, None for no report."""
    return is_reliable or {"4": False, "5": None}.get(numbers[serial][-1], True)


def post(url, body, content_type):
    url = urlsplit(url)
    assert url.hostname == "127.0.0.1"
    connection = HTTPConnection(url.hostname, url.port, timeout=10)
    connection.request("POST", url.path, body.encode(), {"content-type": content_type})
    connection.getresponse().read()


class Providers(BaseHTTPRequestHandler):
    def do_POST(self):
        self.url, self.is_mute = urlsplit(self.path), False
        self.body = self.rfile.read(int(self.headers["content-length"]))
        scheme, _, proof = self.headers.get("authorization", "").partition(" ")
        self.proof = dict(one.strip().split("=", 1) for one in proof.split(",") if "=" in one)
        signing = {
            "ACS3-HMAC-SHA256": self.aliyun,
            "TC3-HMAC-SHA256": self.tencent,
            "SDK-HMAC-SHA256": self.huawei,
        }
        status, answer = signing.get(scheme, self.limited if self.path == "/limited" else self.mas)()
        if not self.is_mute:
            answer = json.dumps(answer).encode()
            self.send_response(status)
            self.send_header("content-type", "application/json")
            self.send_header("content-length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    def take(self, by, number, values):
        serial = f"{next(serials)}^0"
        numbers[serial], self.is_mute = number, number.endswith("6") and not is_reliable
        self.server.note(by=by, to=number, values=values)
        return serial

    def canonical(self, path, body_hash):
        names = self.proof["SignedHeaders"]
        query = sorted(parse_qsl(self.url.query))
        query = "&".join(f"{name}={quote(value, safe='~')}" for name, value in query)
        headers = "".join(f"{name}:{self.headers[name].strip()}\n" for name in names.split(";"))
        return sha256("\n".join(["POST", path, query, headers, names, body_hash]).encode())

    def is_signed(self, key, text):
        return self.proof["Signature"] == keyed(key, text).hex()

    def aliyun(self):
        text = "ACS3-HMAC-SHA256\n" + self.canonical(self.url.path, sha256(self.body))
        must = {name.lower() for name in self.headers if name.lower().startswith("x-acs-")}
        is_whole = must <= set(self.proof["SignedHeaders"].split(";"))
        if not (is_whole and self.is_signed(self.server.secret.encode(), text)):
            return 400, {"Code": "SignatureDoesNotMatch", "Message": "not matched"}
        asked = dict(parse_qsl(self.url.query))
        if self.headers["x-acs-action"] == "QuerySendDetails":
            serial = asked["BizId"]
            status = {True: 3, False: 2, None: 1}[fate(serial)]
            detail = {"SendStatus": status, "ErrCode": "DELIVERED" if status == 3 else "MK:0001"}
            found = [detail] if numbers[serial] == asked["PhoneNumber"] else []
            return 200, {"Code": "OK", "SmsSendDetailDTOs": {"SmsSendDetailDTO": found}}
        if os.path.exists(f"{self.server.folder}/no-balance"):
            return 200, {"Code": "isv.AMOUNT_NOT_ENOUGH", "Message": "账户余额不足"}
        named = json.loads(asked["TemplateParam"])
        names = ("text",) if asked["TemplateCode"] == "T2" else ("site", "text", "more")
        values = [named.get(name, "") for name in names]
        if not fits(asked["TemplateCode"], values) or not asked["SignName"]:
            return 200, {"Code": "isv.TEMPLATE_MISSING_PARAMETERS", "Message": "模板缺少变量"}
        return 200, {"Code": "OK", "BizId": self.take("aliyun", asked["PhoneNumbers"], values)}

    def tencent(self):
        at = int(self.headers["x-tc-timestamp"])
        day = time.strftime("%Y-%m-%d", time.gmtime(at))
        scope, key = f"{day}/sms/tc3_request", f"TC3{self.server.secret}".encode()
        key = keyed(keyed(keyed(key, day), "sms"), "tc3_request")
        text = f"TC3-HMAC-SHA256\n{at}\n{scope}\n" + self.canonical("/", sha256(self.body))
        is_known = self.proof["Credential"] == f"{ACCOUNT}/{scope}" and self.headers["x-tc-region"]
        if not (is_known and self.is_signed(key, text) and abs(at - time.time()) < CLOCKS_APART_S):
            return 200, {"Response": {"Error": {"Code": "AuthFailure.SignatureFailure"}}}
        asked = json.loads(self.body)
        if self.headers["x-tc-action"] == "PullSmsSendStatusByPhoneNumber":
            if os.path.exists(f"{self.server.folder}/no-reports"):
                return 200, {"Response": {"Error": {"Code": "AuthFailure.UnauthorizedOperation"}}}
            is_late = asked["PhoneNumber"].endswith("94")
            if is_late and not os.path.exists(f"{self.server.folder}/late-reports"):
                return 200, {"Response": {"PullSmsSendStatusSet": []}}
            found = [
                {"SerialNo": serial, "ReportStatus": "SUCCESS" if fate(serial) else "FAIL"}
                for serial, number in list(numbers.items())
                if number == asked["PhoneNumber"] and fate(serial) is not None
            ]
            return 200, {"Response": {"PullSmsSendStatusSet": found}}
        status = {"Code": "FailedOperation.TemplateParamSetNotMatchApprovedTemplate"}
        if fits(asked["TemplateId"], asked["TemplateParamSet"]) and asked["SmsSdkAppId"]:
            serial = self.take("tencent", asked["PhoneNumberSet"][0], asked["TemplateParamSet"])
            status = {"Code": "Ok", "SerialNo": serial}
        return 200, {"Response": {"SendStatusSet": [status]}}

    def huawei(self):
        body_hash = self.headers.get("x-sdk-content-sha256", sha256(self.body))
        text = f"SDK-HMAC-SHA256\n{self.headers['x-sdk-date']}\n"
        text += self.canonical("/sms/batchSendSms/v1/", body_hash)
        if self.proof["Access"] != ACCOUNT or not self.is_signed(self.server.secret.encode(), text):
            return 401, {"code": "E000045", "description": "Authorization check failed"}
        asked = dict(parse_qsl(self.body.decode()))
        values = json.loads(asked["templateParas"])
        if not fits(asked["templateId"], values) or not asked["from"]:
            return 200, {"code": "E000510", "result": [{"status": "E200028"}]}
        serial = self.take("huawei", asked["to"], values)
        if "statusCallback" in asked and fate(serial) is not None:
            report = {"sequence": 1, "total": 1 + asked["to"].endswith("7"), "smsMsgId": serial}
            report["status"] = "DELIVRD" if fate(serial) else "MK:0001"
            # Before the answer, as it may happen.
            post(asked["statusCallback"], urlencode(report), "application/x-www-form-urlencoded")
        return 200, {"code": "000000", "result": [{"status": "000000", "smsMsgId": serial}]}

    def mas(self):
        asked = json.loads(base64.b64decode(self.body)) | {"secretKey": self.server.secret}
        middle = {"/sms/norsubmit": "mobiles content", "/sms/tmpsubmit": "templateId mobiles params"}
        names = f"ecName apId secretKey {middle[self.path]} sign addSerial".split()
        if asked["mac"] != hashlib.md5("".join(asked[name] for name in names).encode()).hexdigest():
            return 200, {"rspcod": "IllegalMac", "msgGroup": "", "success": False}
        values = json.loads(asked["params"]) if "params" in asked else [asked["content"]]
        serial = self.take("mas", asked["mobiles"], values)
        if fate(serial) is not None:
            codes = ("CM:0000", "DELIVRD") if fate(serial) else ("CM:3002", "MK:0001")
            report = {"msgGroup": serial, "reportStatus": codes[0], "errorCode": codes[1]}
            with open(f"{self.server.folder}/mas-reports", encoding="utf-8") as file:
                post(file.read(), json.dumps(report), "application/json")
        return 200, {"rspcod": "success", "msgGroup": serial, "success": True}

    def limited(self):
        with counting:
            now = time.monotonic()
            if sum(now - at < 1 for at in taken_at) >= 5:
                self.server.note(by="too fast")
                return 200, {"code": "103"}
            taken_at.append(now)
        sms = json.loads(self.body)
        self.server.note(by="limited", to=sms["phone"], text=sms["msg"])
        return 200, {"code": "0"}

    def log_message(self, *_words):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 64


def serve(folder, secret, note):
    """Returns its port."""
    server = Server(("127.0.0.1", 0), Providers)
    server.folder, server.secret, server.note = folder, secret, note
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port
