"""Connects the published Python client to a cluster, with a file of `felix credential create`."""

import http.client
import json
import ssl
import tempfile
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

import felix


def fetch_token(credentials):
    """Exchanges the credential for a token, and returns it with its lifetime in seconds."""
    tls = ssl.create_default_context(cadata=credentials["ca"])
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls)
    )
    body = json.dumps({"name": credentials["name"], "secret": credentials["secret"]}).encode()
    failure = None
    for member in credentials["controlPlanes"]:
        url = f"{member}/v1/tenants/{credentials['tenant']}/token/credential"
        request = urllib.request.Request(url, body, {"Content-Type": "application/json"})
        try:
            with opener.open(request, timeout=3) as response:
                answer = json.load(response)
                return answer["felix_token"], answer["expires_in"]
        except urllib.error.HTTPError as error:
            if error.code in (401, 403):
                raise PermissionError("the credential was refused") from error
            failure = error
        except (OSError, http.client.HTTPException) as error:
            failure = error
    raise ConnectionError(f"no control plane issued a token: {failure}")


class Cluster:
    """Provides a client whose token is valid.

    The published client keeps its streams when its `token_provider` returns a new token, and the
    broker ends them when their own token expires. So each token gets a new client.
    """

    def __init__(self, path):
        self._path = Path(path)
        self._lock = threading.Lock()
        self._connect()

    @property
    def client(self):
        """The current `felix.Client`. Read this property for each call."""
        with self._lock:
            if time.time() >= self._renew_at:
                try:
                    self._connect()
                except (ConnectionError, felix.FelixError):
                    if time.time() >= self._expires_at:
                        raise
                    self._renew_at = time.time() + 30
            return self._client

    def _connect(self):
        # The file is read each time, so that a rotated secret takes effect.
        credentials = json.loads(self._path.read_text())
        self.tenant = credentials["tenant"]
        self.namespace = credentials.get("namespace", "default")
        issued_at = time.time()
        token, lifetime = fetch_token(credentials)
        with tempfile.TemporaryDirectory() as folder:
            ca_file = Path(folder, "ca.pem")
            ca_file.write_text(credentials["ca"])
            self._client = felix.Client(
                credentials["brokers"],
                tenant_id=self.tenant,
                token=token,
                ca_file=str(ca_file),
                server_name=credentials.get("serverName", "localhost"),
            )
        self._renew_at = issued_at + lifetime * 2 / 3
        self._expires_at = issued_at + lifetime
