#!/usr/bin/env python3
"""Changes copied data in a running Nacos 2.5 or 3, and checks that compare --switch-off names each change.

Nacos must be empty, disposable and on this machine. NACOS_PASSWORD holds the password of its user nacos.
"""

import argparse
import contextlib
import functools
import gzip
import http
import json
import os
import subprocess
import tempfile
import urllib.parse
from pathlib import Path
from typing import Any

from fleet import LASTING
from peers import Process, Proxy, Registry, check, eventually, request

ROLLCALL = "127.0.0.1:21848"
V3_PATHS = {"/console/namespaces": "/core/namespace", "/cs/configs": "/cs/config"}
V3_NAMES = {"group": "groupName", "customNamespaceId": "namespaceId", "namespace": "namespaceId", "namespaceShowName": "namespaceName"}
SERVICE = {"serviceName": "db", "ephemeral": "false"}
HOST = {**SERVICE, "ip": "127.0.0.1", "port": 1}
CLUSTER = {**SERVICE, "clusterName": "DEFAULT", "checkPort": 80, "useInstancePort4Check": "true"}
CONFIG = {"group": "G", "dataId": "app", "content": "1"}
DB = "public/DEFAULT_GROUP@@db"
CHANGES: list[tuple[str, str, dict[str, Any], str]] = [
    ("PUT", "/console/namespaces", {"namespace": "prod", "namespaceShowName": "Prod", "namespaceDesc": "new"}, "prod"),
    ("PUT", "/ns/service", {**SERVICE, "protectThreshold": 0.9}, DB),
    ("PUT", "/ns/instance", {**HOST, "enabled": "false", "weight": 0}, DB + " 127.0.0.1:1 DEFAULT"),
    ("PUT", "/ns/cluster", {**CLUSTER, "healthChecker": '{"type":"HTTP","path":"/up","headers":"a:2"}'}, DB + " DEFAULT"),
    ("POST", "/cs/configs", {**CONFIG, "desc": "new"}, "public/G/app"),
    ("DELETE", "/ns/instance", {**HOST, "port": 2}, DB + " 127.0.0.1:2 DEFAULT"),
]
RESETS: list[tuple[str, str, dict[str, Any], str]] = [
    ("PUT", "/ns/service", {**SERVICE, "protectThreshold": 0}, DB),
    ("PUT", "/ns/cluster", {**CLUSTER, "healthChecker": '{"type":"TCP"}'}, DB + " DEFAULT"),
]


class Trial:
    def __init__(self, args: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self.args, self.stack = args, stack
        self.work = Path(tempfile.mkdtemp(prefix="rollcall-verdict-"))
        print("logs in", self.work)
        self.nacos, self.rollcall = Registry(args.nacos), Registry(ROLLCALL)
        login = {"username": "nacos", "password": os.environ["NACOS_PASSWORD"]}
        self.nacos.token = json.loads(self.nacos.must("POST", "/auth/users/login", login))["accessToken"]
        self.recorder = stack.enter_context(contextlib.closing(Proxy(args.nacos)))
        self.recording: dict[str, Any] = {}

    def change(self, method: str, path: str, params: dict[str, Any], **headers: str) -> None:
        """Makes a v1 request of an operator, for Nacos 3 on the route that replaces it."""
        if self.args.v3:
            path, params = "/v3/admin" + V3_PATHS.get(path, path), {V3_NAMES.get(k, k): v for k, v in params.items()}
        else:
            path = "/v1" + path
        target = f"/nacos{path}?{urllib.parse.urlencode(params)}"
        status, body = request(self.args.nacos, method, target, b"", {"Authorization": "Bearer " + self.nacos.token, **headers})
        if status != http.HTTPStatus.OK:
            check(f"{method} {target}", False, body)

    def command(self, source: str, *words: str) -> list[str]:
        return [self.args.binary, *words, f"nacos://nacos@{source}", "--addr", ROLLCALL, "--interval", "200ms"]

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(self.command(self.recorder.address, *words), capture_output=True, text=True, check=False)
        with (self.work / "commands.log").open("a") as log:
            print("$", *words, "\n" + done.stdout + done.stderr, file=log)
        return done

    def must(self, *words: str) -> None:
        done = self.run(*words)
        check(" ".join(words), done.returncode == 0, done.stdout + done.stderr)

    def blocking(self) -> list[str]:
        return sorted(f["name"] for f in json.loads(self.run("compare", "--switch-off", "-o", "json").stdout)["findings"] if f["blocks"])

    def record(self, phase: str) -> None:
        self.recording.setdefault(phase, {uri: r for uri, r in self.recorder.responses.items() if "/auth/" not in uri})

    def copy(self) -> None:
        self.change("POST", "/console/namespaces", {"customNamespaceId": "prod", "namespaceName": "Prod", "namespaceDesc": "old"})
        self.change("POST", "/ns/service", {**SERVICE, "protectThreshold": 0.2})
        self.change("POST", "/ns/service", {**SERVICE, "serviceName": "described", "metadata": '{"a":"1"}'})
        self.change("PUT", "/ns/cluster", {**CLUSTER, "healthChecker": '{"type":"HTTP","path":"/up","headers":"a:1"}'})
        for name, port in (("db", 1), ("db", 2), ("plain", 3), ("described", 4)):
            self.change("POST", "/ns/instance", {**HOST, "serviceName": name, "port": port, "healthy": "false"})
        for method in ("POST", "DELETE"):
            self.change(method, "/ns/instance", {**HOST, "serviceName": "job", "ephemeral": "true"})
        self.change("POST", "/cs/configs", CONFIG)
        self.change("POST", "/cs/configs", {**CONFIG, "content": "beta"}, betaIps="127.0.0.9")
        eventually("Nacos lists the instances", lambda: self.nacos.hosts("described") and len(self.nacos.hosts("db")) > 1)
        self.must("import", "--configs")
        self.must("compare", "--switch-off")
        self.record("before")
        self.must("compare", "--all", "--configs")
        for side in (self.nacos, self.rollcall):
            side.must("POST", "/ns/instance", {**HOST, "serviceName": "job", "ephemeral": "true", "healthy": "false"})
            eventually("the dead instance is listed", functools.partial(side.hosts, "job"))
            shown = [side.hosts(name)[0]["healthy"] for name in ("job", "plain", "described")]
            check(f"{side.address} protects only the service with settings", shown == [False, False, True], shown)
            side.must("DELETE", "/ns/instance", {**HOST, "serviceName": "job", "ephemeral": "true"})

    def settle(self, changes: list[tuple[str, str, dict[str, Any], str]]) -> None:
        for method, path, params, _ in changes:
            self.change(method, path, params)
        names = sorted(name for *_, name in changes)
        eventually(f"the verdict names {names}", lambda: self.blocking() == names)
        self.record("after")
        for name in names:
            self.must("import", "--take", name)
        self.must("compare", "--switch-off")

    def bridge(self) -> None:
        both, new = ({"group": "mapping", "dataId": name} for name in ("a.Both", "a.New"))
        self.change("POST", "/cs/configs", {**both, "content": "old"})
        for key in (both, new):
            self.rollcall.must("POST", "/cs/configs", {**key, "content": "new"})
        bridge = Process(self.work / "bridge.log", *self.command(self.args.nacos, "import", "--configs", "--follow", "--settle", "0s"))
        self.stack.callback(bridge.kill)
        sides = (self.nacos, self.rollcall)
        eventually("both sides have Dubbo's mapping", lambda: all((s.content(both), s.content(new)) == (b"old,new", b"new") for s in sides))
        self.change("DELETE", "/cs/configs", CONFIG)
        eventually("a deletion follows", lambda: self.rollcall.content(CONFIG) is None)
        web = {"serviceName": "web", "ip": "127.0.0.1", "metadata": LASTING}
        for port, side in enumerate(sides, 5):
            side.must("POST", "/ns/instance", {**web, "port": port})
        eventually("both sides have both providers", lambda: all(len(s.hosts("web")) == len(sides) for s in sides))
        check("the verdict names the provider", "127.0.0.1:5" in self.run("compare", "--switch-off").stdout)
        self.nacos.must("DELETE", "/ns/instance", {**web, "port": 5})
        eventually("it is safe with only a mirror", lambda: self.run("compare", "--switch-off").returncode == 0)
        self.rollcall.must("DELETE", "/ns/instance", {**web, "port": 6})
        eventually("the mirrors go", lambda: not any(s.hosts("web") for s in sides))
        check("the bridge had no problem", "Cannot" not in bridge.output(), bridge.output())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("nacos", help="HOST:PORT of Nacos")
    parser.add_argument("--binary", required=True, help="rollcall")
    parser.add_argument("--v3", action="store_true", help="it is Nacos 3")
    parser.add_argument("--record", type=Path, help="write Nacos' responses to this .json.gz, for the test that replays them")
    args = parser.parse_args()
    with contextlib.ExitStack() as stack:
        trial = Trial(args, stack)
        ports = ("--http-addr", ROLLCALL, "--peer-addr", "127.0.0.1:21847", "--push-addr", "127.0.0.1:0")
        node = Process(trial.work / "rollcall.log", args.binary, "serve", *ports, "--v1-compat", "2", "--data-dir", str(trial.work / "data"))
        stack.callback(node.kill)
        eventually("rollcall stores configurations", lambda: trial.rollcall.must("POST", "/cs/configs", {**CONFIG, "dataId": "own"}))
        trial.copy()
        trial.settle(CHANGES)
        trial.settle(RESETS)
        trial.bridge()
    if args.record:
        args.record.write_bytes(gzip.compress(json.dumps(trial.recording, indent=0, sort_keys=True).encode(), mtime=0))


if __name__ == "__main__":
    main()
