"""The servers, processes and proxies of the live migration check."""

import http.client
import http.server
import json
import subprocess
import threading
import time
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import Any

TIMEOUT = 120


def check(what: str, ok: bool, detail: object = "") -> None:
    if not ok:
        raise SystemExit(f"FAIL  {what}\n{detail}")
    print(f"ok    {what}", flush=True)


def eventually(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        try:
            if condition():
                return check(what, True)
        except OSError:
            pass
        time.sleep(0.25)
    return check(what, False, f"not within {TIMEOUT} s")


def request(address: str, method: str, target: str, body: bytes, headers: dict[str, str]) -> tuple[int, bytes]:
    connection = http.client.HTTPConnection(address, timeout=30)
    try:
        connection.request(method, target, body, headers)
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


class Registry:
    """Nacos or rollcall, as a client of the v1 routes sees it."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.token = ""

    def send(self, method: str, path: str, params: dict[str, Any], headers: dict[str, str] | None = None) -> tuple[int, bytes]:
        form = urllib.parse.urlencode(params)
        headers = {"Content-Type": "application/x-www-form-urlencoded;charset=UTF-8", **(headers or {})}
        if self.token:
            headers["Authorization"] = "Bearer " + self.token
        if method in ("GET", "DELETE"):
            path, form = f"{path}?{form}", ""
        return request(self.address, method, "/nacos/v1" + path, form.encode(), headers)

    def must(self, method: str, path: str, params: dict[str, Any], headers: dict[str, str] | None = None) -> bytes:
        status, body = self.send(method, path, params, headers)
        if status != http.HTTPStatus.OK:
            raise OSError(f"{method} {self.address}{path}: {status} {body[:200]!r}")
        return body

    def hosts(self, service: str) -> list[dict[str, Any]]:
        return list(json.loads(self.must("GET", "/ns/instance/list", {"serviceName": service}))["hosts"])

    def content(self, key: dict[str, str], headers: dict[str, str] | None = None) -> bytes | None:
        status, body = self.send("GET", "/cs/configs", key, headers)
        return body if status == http.HTTPStatus.OK else None

    def details(self, key: dict[str, str]) -> dict[str, str]:
        found = json.loads(self.must("GET", "/cs/configs", {**key, "show": "all"}))
        names = ("md5", "type", "appName", "desc", "configTags", "use", "effect", "schema", "encryptedDataKey")
        return {name: found.get(name) or "" for name in names}


class Proxy:
    """Forwards requests and keeps the responses to GET. It holds a request for which hold is true, and drops it."""

    def __init__(self, target: str, hold: Callable[[str], bool] = lambda _: False) -> None:
        self.responses: dict[str, dict[str, Any]] = {}
        self.holding = threading.Event()
        self.closed = threading.Event()
        proxy = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def forward(self) -> None:
                sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                if hold(self.path):
                    proxy.holding.set()
                    proxy.closed.wait()
                    return
                headers = {name: value for name, value in self.headers.items() if name != "Accept-Encoding"}
                status, body = request(target, self.command, self.path, sent, headers)
                if self.command == "GET":
                    proxy.responses[self.path] = {"status": status, "body": body.decode()}
                self.send_response(status)
                self.send_header("Content-Type", "application/json")
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: object) -> None:
                pass

        for method in ("GET", "POST", "PUT", "DELETE"):
            setattr(Handler, "do_" + method, Handler.forward)
        http.server.ThreadingHTTPServer.request_queue_size = 64
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def close(self) -> None:
        self.closed.set()
        self.server.shutdown()
        self.server.server_close()


class Process:
    """A child whose output goes to a file."""

    def __init__(self, log: Path, *args: str) -> None:
        self.log = log
        with log.open("wb") as out:
            self.child = subprocess.Popen(args, stdout=out, stderr=subprocess.STDOUT)

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def stop(self) -> None:
        self.child.terminate()
        self.child.wait()

    def kill(self) -> None:
        self.child.kill()
        self.child.wait()
