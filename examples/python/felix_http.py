"""Calls the HTTP API of Felix (docs/http.md) with the standard library alone.

FELIX_URL is any broker or a load balancer, FELIX_AUTH is NAME:SECRET of a credential or a token,
and FELIX_CA_FILE is the CA's certificate if it is a private one.
"""

import base64
import http.client
import json
import os
import ssl
import time
import urllib.error
import urllib.request

URL = os.environ.get("FELIX_URL", "http://127.0.0.1:5000")
AUTH = os.environ["FELIX_AUTH"]
AUTHORIZATION = f"Basic {base64.b64encode(AUTH.encode()).decode()}" if ":" in AUTH else f"Bearer {AUTH}"
TLS = ssl.create_default_context(cafile=os.environ.get("FELIX_CA_FILE"))


class Refused(Exception):
    """A request that would be refused again."""

    def __init__(self, problem):
        super().__init__(problem["detail"])
        self.code = problem["code"]


def post(path, body):
    """Sends a request until it is answered, so it must be safe to repeat."""
    headers = {"Authorization": AUTHORIZATION, "Content-Type": "application/json"}
    request = urllib.request.Request(f"{URL}/v1/{path}", json.dumps(body).encode(), headers)
    while True:
        try:
            with urllib.request.urlopen(request, timeout=60, context=TLS) as response:
                return json.loads(response.read() or "null")
        except urllib.error.HTTPError as error:
            if error.code not in (429, 502, 503, 504):
                raise Refused(json.load(error)) from None
        except (OSError, http.client.HTTPException) as error:
            if isinstance(getattr(error, "reason", None), ssl.SSLCertVerificationError):
                raise
        time.sleep(0.5)
