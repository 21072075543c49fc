"""One run of a scenario: its namespace, its clients and the verdict on each step."""

import time
import traceback
from contextlib import ExitStack, contextmanager

from checks import Failure, require, until
from load import Writer
from orders import Orders
from podlogs import PodLogs
from release import Release
from terminal import Terminal

# The clients always send the credentials of the user shop, which an open cluster ignores.
PASSWORD = "password-of-shop"


class Trial:
    def __init__(self, name, work):
        self.name, self.work = name, work
        self.terminal = Terminal(name, work)
        self.release = Release(name, self.terminal)
        self.writer = self._orders = None
        self._passed = True
        self._cleanup = ExitStack()

    def run(self, scenario):
        """Returns whether the scenario passed."""
        with self._cleanup as cleanup:
            cleanup.callback(self.terminal.attempt, f"kubectl get pods,events -o wide; kubectl delete namespace {self.name} --wait=false")
            cleanup.callback(PodLogs(self.name).close, self.terminal.logs)
            cleanup.callback(self.terminal.close)
            cleanup.callback(self.terminal.attempt, "rollcall events orders")
            try:
                self.terminal.run(f"kubectl create namespace {self.name}")
                self.terminal.run(f"kubectl label namespace {self.name} pod-security.kubernetes.io/enforce=restricted")
                scenario(self)
                self._verify()
            except Failure as failure:
                self._report(False, str(failure))
            except Exception:
                self._report(False, traceback.format_exc())
        return self._passed

    def begin(self):
        """Installs the chart, logs in with the printed password, and starts the clients."""
        with self.step("install"):
            self.release.install()
            printed = until("the password of admin", lambda: self.terminal.run(self.terminal.documented("Its password")))
            self.terminal.env.update(ROLLCALL_USER="admin", ROLLCALL_PASSWORD=printed.split()[-1])
            self.create_shop()
        self.start_clients()

    def create_shop(self):
        until("kube-proxy to route to the Service", lambda: self.terminal.run("rollcall health") is not None)
        self.terminal.run(f"echo {PASSWORD} | rollcall accounts create shop")
        self.terminal.run("rollcall accounts bind shop shop; rollcall accounts grant shop 'public:*:*' rw")

    def start_clients(self):
        address = self.release.address()
        self.release.await_voters(len(self.release.pods()))
        self.writer = Writer(address, PASSWORD)
        self._cleanup.callback(self.writer.stop)
        self._orders = Orders(self.terminal, self.work / "sdk", address, PASSWORD)

    def restart_applications(self):
        self._orders.stop()
        self._orders = Orders(self.terminal, self.work / "sdk", self.release.address(), PASSWORD)

    def move_applications(self, pod):
        """Restarts them while the Service selects only that pod. Their connections stay when it selects all again."""
        select = """kubectl patch service rollcall -p '{"spec":{"selector":{"statefulset.kubernetes.io/pod-name":%s}}}'"""
        routes = f"iptables-save -t nat | grep -c '\"{self.name}/rollcall:http ->'"
        self.terminal.run(select % f'"{pod}"')
        until("kube-proxy to route to one pod", lambda: self.terminal.run(routes) == "1")
        self.restart_applications()
        self.terminal.run(select % "null")

    @contextmanager
    def step(self, title, outage=False):
        """Judges what the clients saw since the last step, and yields a list for more figures.

        No instance may leave the subscriber's list. Writes may fail only in an outage, and must work again after it.
        """
        began, figures = time.monotonic(), []
        try:
            yield figures
            figures.insert(0, f"{time.monotonic() - began:.0f} s")
            if self.writer:
                self.writer.await_successes(15)
            if outage:
                self._forget_unanswered_connections()
        except Failure as failure:
            raise Failure(f"{title}: {failure}") from failure
        failures, gaps = [], []
        if self.writer:
            writes, failures = self.writer.take()
            gaps = self._orders.take_gaps()
            figures += [f"writes: {writes}", f"{len(gaps)} lists lacked an instance"]
        label = f"{title} (outage)" if outage else title
        self._report(not gaps and (outage or not failures), f"{label}: {'; '.join(figures)}", gaps + failures[:5])

    def _forget_unanswered_connections(self):
        """The kernel remembers for two minutes where it sent a SYN, even if that pod is gone, and kube-proxy leaves such entries.

        A later request that happens to get the same source port would go there too (kubernetes/kubernetes #101607).
        """
        service = self.release.address().partition(":")[0]
        with self.writer.paused():
            result = self.terminal.attempt(f"conntrack -D -p tcp --state SYN_SENT --orig-dst {service}")
        require("have been deleted" in result.stderr, result.stderr)  # it also exits with 1 if there were none

    def _verify(self):
        with self.step("run on"):
            time.sleep(45)  # an instance whose client has not come back stays listed for a while
        self.writer.stop()
        self._orders.stop()
        self.terminal.run("rollcall verify")
        self.writer.verify()
        self._report(True, f"all {len(self.writer.succeeded)} acknowledged writes are there, the members agree, the subscriber follows")

    def _report(self, ok, text, details=()):
        self._passed &= ok
        print("\n        ".join([f"{'ok' if ok else 'FAIL':6}{self.name:16}{text}", *details]) + "\n", end="")
