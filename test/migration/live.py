#!/usr/bin/env python3
"""Moves a fleet from a running Nacos 2.5 to a new rollcall node, up to the verdict of compare --switch-off.

Nacos must be empty, disposable and on this machine: the check fills it. With --user, NACOS_PASSWORD holds the password.
"""

import argparse
import contextlib
import gzip
import itertools
import json
import os
import subprocess
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

import fleet
from peers import Process, Proxy, Registry, check, eventually, request

ROLLCALL = "127.0.0.1:21848"
APP_PORT = 21081
PROVIDER = {"serviceName": "greeter", "ip": "127.0.0.1", "port": APP_PORT}
DIFFERS = 7
ADOPTED = "counts as an original"


class Migration:
    def __init__(self, args: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self.args, self.stack = args, stack
        self.work = Path(tempfile.mkdtemp(prefix="rollcall-migration-"))
        print("logs in", self.work)
        self.numbers = itertools.count()
        self.nacos, self.rollcall = Registry(args.nacos), Registry(ROLLCALL)
        self.recorder = stack.enter_context(contextlib.closing(Proxy(args.nacos)))
        self.recording: dict[str, Any] = {}
        if args.user:
            login = {"username": args.user, "password": os.environ["NACOS_PASSWORD"]}
            self.nacos.token = json.loads(self.nacos.must("POST", "/auth/users/login", login))["accessToken"]

    def start(self, name: str, *command: str) -> Process:
        process = Process(self.work / f"{next(self.numbers)}-{name}.log", *command)
        self.stack.callback(process.kill)
        return process

    def command(self, line: str, source: str, target: str = ROLLCALL) -> list[str]:
        user = self.args.user + "@" if self.args.user else ""
        return [self.args.binary, *line.split(), f"nacos://{user}{source}", "--addr", target]

    def expect(self, line: str, code: int, *texts: str) -> None:
        done = subprocess.run(self.command(line, self.recorder.address), capture_output=True, text=True, check=False)
        shown = done.stdout + done.stderr
        (self.work / f"{next(self.numbers)}-{line.split()[0]}.log").write_text(shown)
        check(f"{line}: exit {code} {list(texts)}", done.returncode == code and all(t in " ".join(shown.split()) for t in texts), shown[-3000:])

    def start_bridge(self) -> Process:
        return self.start("bridge", *self.command("import --configs --follow --skip-copy --settle 0s", self.args.nacos))

    def start_app(self, on: Registry) -> Process:
        settings = [f"--server.port={APP_PORT}", f"--spring.cloud.nacos.server-addr={on.address}"]
        if self.args.user:
            settings += [f"--spring.cloud.nacos.username={self.args.user}", "--spring.cloud.nacos.password=${NACOS_PASSWORD}"]
        home = f"-Duser.home={self.work}/home-{next(self.numbers)}"  # without the snapshot of an earlier start
        app = self.start("app", "java", "-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", home, "-jar", self.args.jar, *settings)
        eventually(f"the application runs on {on.address}", lambda: "register finished" in app.output() and app_shows("/peers", str(APP_PORT)))
        check("it has its configuration", app_shows("/motto", "first"))
        return app

    def revisions(self) -> dict[str, int]:
        _, body = request(ROLLCALL, "GET", "/api/v1/configs?limit=1000", b"", {})
        items = [c for c in json.loads(body)["items"] if c["namespace"] != "rollcall-import"]
        return {c["dataId"]: c["formal"]["revision"] for c in items}

    def copy(self) -> None:
        self.expect("import --configs=false", 0, "Not copied: 200 configurations")
        writes = itertools.count()
        with contextlib.closing(Proxy(ROLLCALL, lambda path: "/configs/changes" in path and next(writes) > 0)) as gate:
            first = self.start("import", *self.command("import --configs", self.args.nacos, gate.address))
            eventually("an import is at its second write", gate.holding.is_set)
            first.kill()
        before = self.revisions()
        check(f"it was killed after {len(before)} configurations", 0 < len(before) < len(fleet.config_keys()))
        self.expect("import --configs", 0, f"Imported {200 - len(before)} of 200 configurations: {len(before)} equal, 0 kept, 0 failed")
        check("the second run rewrote none", before.items() <= self.revisions().items())
        views = [(self.nacos.content(k), self.nacos.details(k), self.rollcall.content(k), self.rollcall.details(k)) for k in fleet.config_keys()]
        other = [v for v in views if v[0] is None or v[:2] != v[2:]]
        check("clients get equal bytes, types and attributes of 200 configurations", not other, other[:3])
        check("the content for a tag is copied", self.rollcall.content({**fleet.config_key(3), "tag": "canary"}) == b"<canary/>")
        check("the beta content is copied", b"127.0.0.9,127.0.0.10" in self.rollcall.must("GET", "/cs/configs", {**fleet.config_key(2), "beta": "true"}))

    def follow_configs(self, bridge: Process) -> Process:
        fleet.publish(self.nacos, 8, desc="new")
        eventually("a new description follows", lambda: self.rollcall.details(fleet.config_key(8))["desc"] == "new")
        bridge.kill()
        self.nacos.must("DELETE", "/cs/configs", fleet.config_key(9))
        fleet.publish(self.nacos, 10, content="theirs")
        fleet.publish(self.rollcall, 10, content="ours")
        fleet.publish(self.nacos, 11, content="later")
        bridge = self.start_bridge()
        eventually("a new bridge copies a change", lambda: self.rollcall.content(fleet.config_key(11)) == b"later")
        eventually("and a deletion", lambda: self.rollcall.content(fleet.config_key(9)) is None)
        eventually("and reports a key that was edited on both sides", lambda: "changed on both sides" in bridge.output())
        check("which keeps its content", self.rollcall.content(fleet.config_key(10)) == b"ours")
        fleet.publish(self.rollcall, 10)
        fleet.publish(self.nacos, 10)
        for n in (8, 9, 11):
            fleet.publish(self.nacos, n)
        eventually("equal contents end the conflict", lambda: "resolved configuration" in bridge.output())
        return bridge

    def await_places(self, home: Registry, away: Registry) -> None:
        def marks(side: Registry) -> list[tuple[bool, float]]:
            return [(bool(h["metadata"].get("rollcall.mirror")), h["weight"]) for h in side.hosts("greeter") if h["healthy"]]

        eventually("consumers of both sides get it", lambda: [m for m, _ in marks(home)] == [False] and marks(away) == [(True, marks(home)[0][1])])

    def move_drained(self, app: Process) -> Process:
        self.nacos.must("PUT", "/ns/instance", {**PROVIDER, "enabled": "false", "weight": 5})
        eventually("the provider is drained on Nacos", lambda: not self.nacos.hosts("greeter"))
        app.stop()
        time.sleep(10)
        app = self.start_app(self.rollcall)
        self.await_places(self.rollcall, self.nacos)
        return app

    def move_back_with_mark(self, app: Process, bridge: Process, weight: float) -> Process:
        """An edit that repeats the metadata of a mirror makes Nacos put the mark on the next instance at its address."""
        reports = bridge.output().count(ADOPTED)
        metadata = json.dumps(self.nacos.hosts("greeter")[0]["metadata"])
        self.nacos.must("PUT", "/ns/instance", {**PROVIDER, "weight": weight, "metadata": metadata})
        app.stop()
        app = self.start_app(self.nacos)
        self.await_places(self.nacos, self.rollcall)
        reports = bridge.output().count(ADOPTED) - reports
        # The bridge may correct another weight, and with it the mark, before the provider moves.
        check(f"the bridge has adopted it {reports} time", reports == 1 or (reports == 0 and weight != 1), bridge.output())
        app.stop()
        app = self.start_app(self.rollcall)
        self.await_places(self.rollcall, self.nacos)
        return app

    def send_heartbeats(self) -> None:
        """A heartbeat without `beat` does not register an instance that has moved."""
        while True:
            time.sleep(30)
            for instance in fleet.ephemerals():
                self.nacos.send("PUT", "/ns/instance/beat", instance)

    def run(self) -> None:
        namespaces = json.loads(self.nacos.must("GET", "/console/namespaces", {}))["data"]
        services = json.loads(self.nacos.must("GET", "/ns/catalog/services", {"pageNo": 1, "pageSize": 1}))["count"]
        check("Nacos is empty", [n["configCount"] for n in namespaces] == [0] and services == 0)
        ports = ("--http-addr", ROLLCALL, "--peer-addr", "127.0.0.1:21847", "--push-addr", "127.0.0.1:0")
        self.start("rollcall", self.args.binary, "serve", *ports, "--data-dir", str(self.work / "data"))
        fleet.seed(self.nacos)
        threading.Thread(target=self.send_heartbeats, daemon=True).start()
        app = self.start_app(self.nacos)
        eventually("a persistent instance is down", lambda: b'"healthy":false' in self.nacos.must("GET", "/ns/instance/list", fleet.service(1)))
        self.copy()
        self.expect("compare --all --interval 1s", DIFFERS, "100 services: 21 differences")
        uses = (f"provider 127.0.0.1:{APP_PORT} public/DEFAULT_GROUP@@greeter", "subscriber 127.0.0.1 public/DEFAULT_GROUP@@greeter")
        self.expect("compare --switch-off", DIFFERS, *uses, "listener 127.0.0.1 public/DEFAULT_GROUP/greeter.properties")
        self.recording["before"] = dict(self.recorder.responses)
        bridge = self.start_bridge()
        self.await_places(self.nacos, self.rollcall)
        self.expect("compare --all --configs", 0, "100 services: 0 differences", "200 configurations: 0 differences")
        bridge = self.follow_configs(bridge)
        app = self.move_drained(app)
        app = self.move_back_with_mark(app, bridge, 3)
        self.move_back_with_mark(app, bridge, 1)
        for instance in fleet.ephemerals():
            self.nacos.must("DELETE", "/ns/instance", instance)
            self.rollcall.must("POST", "/ns/instance", instance)
        eventually("Nacos has only mirrors", lambda: "rollcall -> nacos: 21 originals, 21 mirrors" in bridge.output())
        self.expect("compare --switch-off", 0, "Safe to switch off")
        check("the bridge had no problem", "Cannot" not in bridge.output(), bridge.output())
        self.recording["after"] = {k: v for k, v in self.recorder.responses.items() if self.recording["before"].get(k) != v}


def app_shows(path: str, text: str) -> bool:
    return text.encode() in request(f"127.0.0.1:{APP_PORT}", "GET", path, b"", {})[1]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("nacos", help="HOST:PORT of Nacos")
    parser.add_argument("--binary", required=True, help="rollcall")
    parser.add_argument("--jar", required=True, help="greeter.jar of examples/spring-cloud")
    parser.add_argument("--user", help="an administrator of Nacos, if its authentication is on")
    parser.add_argument("--record", type=Path, help="write Nacos' responses to this .json.gz, for the tests that replay them")
    args = parser.parse_args()
    with contextlib.ExitStack() as stack:
        migration = Migration(args, stack)
        migration.run()
    if args.record:
        recording = migration.recording
        for phase in recording.values():
            phase.pop(next((path for path in phase if "/auth/users" in path), ""), None)  # it has password hashes
        args.record.write_bytes(gzip.compress(json.dumps(recording, indent=0, sort_keys=True).encode(), mtime=0))


if __name__ == "__main__":
    main()
