"""Reads from the API server. Polling with kubectl would take the CPU time that the pods need."""

import functools
import json
import ssl
import urllib.request
from datetime import datetime

from checks import Failure


@functools.cache
def _tls():
    tls = ssl.create_default_context(cafile="/run/node/cert.pem")
    tls.load_cert_chain("/run/node/cert.pem", "/run/node/key.pem")
    return tls


def get(namespace, resource, group="api/v1"):
    try:
        with urllib.request.urlopen(f"https://10.77.0.1:6443/{group}/namespaces/{namespace}/{resource}", context=_tls(), timeout=30) as response:
            return json.load(response)
    except OSError as error:
        raise Failure(f"reading {resource}: {error}") from error


class Pod:
    """A pod with one container, as it was when it was read."""

    def __init__(self, namespace, name):
        pod = get(namespace, f"pods/{name}")
        status = pod["status"]
        self._container = status.get("containerStatuses", [{}])[0]
        self._readiness = next((c for c in status.get("conditions", []) if c["type"] == "Ready"), {})
        self.uid, self.ip, self.phase = pod["metadata"]["uid"], status.get("podIP"), status["phase"]
        self.image = pod["spec"]["containers"][0]["image"]
        self.revision = pod["metadata"].get("labels", {}).get("controller-revision-hash")
        self.restarts = self._container.get("restartCount", 0)
        self.ready = self._readiness.get("status") == "True" and "deletionTimestamp" not in pod["metadata"]
        self._started = status.get("startTime")

    def seconds_to_ready(self):
        """Counts from when the kubelet took the pod, by the kubelet's own times, which are whole seconds."""
        started, ready = (datetime.fromisoformat(t.rstrip("Z")) for t in (self._started, self._readiness["lastTransitionTime"]))
        return int((ready - started).total_seconds())
