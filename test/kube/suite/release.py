"""The Helm release "rollcall" of one namespace."""

import json
import time
from contextlib import contextmanager

import kubeapi
from checks import require, until

CHART = "deploy/kubernetes/chart"
UPGRADE = f"helm upgrade rollcall {CHART} --reuse-values"
# Lets the pods of several releases share one small machine.
ONE_NODE = "--set topologyKey=,resources.requests.cpu=50m,resources.requests.memory=64Mi,resources.limits.memory=512Mi"


class Release:
    def __init__(self, namespace, terminal):
        self._namespace, self._terminal = namespace, terminal

    def install(self, options="", chart=CHART, image="rollcall:current"):
        commands = self._terminal.documented("helm install").replace(CHART, str(chart))
        self._terminal.run(f"{commands} {options} --set image={image} {ONE_NODE}")
        self._terminal.env["ROLLCALL_ADDR"] = self.address()
        self.await_rollout()

    def upgrade(self, options):
        self._terminal.run(f"{UPGRADE} {options}")
        self.await_rollout()

    def await_rollout(self):
        until("the rollout", self._rolled_out, seconds=420)

    def _rolled_out(self):
        stateful_set = self._stateful_set()
        status = stateful_set["status"]
        return (
            status.get("observedGeneration") == stateful_set["metadata"]["generation"]
            and status["replicas"] == stateful_set["spec"]["replicas"]
            and all(pod.ready and pod.revision == status["updateRevision"] for pod in self.pods())
        )

    def _stateful_set(self):
        return kubeapi.get(self._namespace, "statefulsets/rollcall", "apis/apps/v1")

    def require_halt_at(self, name):
        """Requires that the pod stays unready for longer than a rollout pauses between two pods."""
        for _ in range(self._stateful_set()["spec"]["minReadySeconds"] + 10):
            require(not self.pod(name).ready, f"{name} is ready, so the rollout goes on")
            time.sleep(1)

    @contextmanager
    def untouched(self, *names):
        """Requires that these pods are neither replaced nor restarted within the context."""
        before = {name: self.pod(name) for name in names}
        yield
        for name, old in before.items():
            new = self.pod(name)
            require(new.ready and (new.uid, new.restarts) == (old.uid, old.restarts), f"{name} was stopped")

    def upgrade_until_replaced(self, options, name):
        """Returns the upgrade's notes once the pod's successor runs, ready or not."""
        old = self.pod(name)
        notes = self._terminal.run(f"{UPGRADE} {options}")
        until(f"a new {name}", lambda: self.pod(name).uid != old.uid and self.pod(name).phase == "Running")
        return notes

    def address(self):
        return kubeapi.get(self._namespace, "services/rollcall")["spec"]["clusterIP"] + ":8848"

    def pod(self, name):
        return kubeapi.Pod(self._namespace, name)

    def pods(self):
        return [self.pod(f"rollcall-{i}") for i in range(self._stateful_set()["spec"]["replicas"])]

    def await_ready(self, name):
        until(f"{name} to be ready", lambda: self.pod(name).ready)
        return self.pod(name)

    def replace(self, name):
        """Deletes a pod, and returns its successor once that is ready."""
        old = self.pod(name)
        self._terminal.run(f"kubectl delete pod {name}")
        new = self.await_ready(name)
        require(new.ip != old.ip, f"{name} has kept its address")
        return new

    def _members(self):
        listed = json.loads(self._terminal.run("rollcall members -o json"))["items"]
        return [member for member in listed if member["state"] != "removed"]

    def leader(self):
        return next(member["id"] for member in self._members() if member["leader"])

    def await_voters(self, count):
        until(f"{count} healthy voters", lambda: [m["voter"] and m["healthy"] for m in self._members()] == [True] * count)
