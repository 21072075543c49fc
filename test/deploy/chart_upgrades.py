"""Tries `helm upgrade` beside pods in given states, against a mock API server on loopback."""

import base64
import copy
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

CHART = Path(__file__).resolve().parents[2] / "deploy/kubernetes/chart"
KINDS = {
    "v1": ["Pod", "Secret", "Service", "ConfigMap", "PersistentVolumeClaim"],
    "apps/v1": ["StatefulSet"],
    "policy/v1": ["PodDisruptionBudget"],
    "networking.k8s.io/v1": ["NetworkPolicy"],
    "cert-manager.io/v1": ["Certificate"],
    "monitoring.coreos.com/v1": ["ServiceMonitor"],
}
CORE = "/api/v1/namespaces/default"
SET = "/apis/apps/v1/namespaces/default/statefulsets/rollcall"
EARLIER, START, LATER = (f"2026-01-01T0{hour}:00:00Z" for hour in range(3))


def discovery():
    paths = {"/version": {"major": "1", "minor": "34", "gitVersion": "v1.34.0"}, "/api": {"versions": ["v1"]}, "/apis": {"groups": []}}
    for version, kinds in KINDS.items():
        group = version.rpartition("/")[0]
        resources = [{"name": kind.lower() + "s", "kind": kind, "namespaced": True} for kind in kinds]
        paths[f"/apis/{version}" if group else "/api/v1"] = {"groupVersion": version, "resources": resources}
        if group:
            paths["/apis"]["groups"].append({"name": group, "versions": [{"groupVersion": version, "version": "v1"}]})
    return paths


def release_secret(protobuf):
    """Helm sends its record of a release as protobuf, but reads JSON too. The record is gzip in base64."""
    record = base64.b64encode(re.search(rb"H4sI[\w+/=]+", protobuf)[0]).decode()
    return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "sh.helm.release.v1.rollcall.v1"}, "data": {"release": record}}


class API(BaseHTTPRequestHandler):
    """Stores objects by their paths."""

    def do_GET(self):
        path = self.path.partition("?")[0]
        if path == f"{CORE}/secrets":
            secrets = [item for key, item in self.server.objects.items() if key.startswith(path)]
            self.respond({"apiVersion": "v1", "kind": "SecretList", "items": secrets})
        else:
            self.respond(self.server.objects.get(path))

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        item = release_secret(body) if "protobuf" in self.headers["Content-Type"] else json.loads(body)
        path = self.path.partition("?")[0]
        if self.command == "POST":
            path += "/" + item["metadata"]["name"]
        self.server.objects[path] = item
        self.respond(item)

    do_PUT = do_PATCH = do_POST

    def respond(self, item):
        self.send_response(200 if item else 404)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(item or {"apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": "NotFound", "code": 404}).encode())

    def log_message(self, *_):
        pass


def pod_status(state):
    if state == "pending":
        return {"phase": "Pending"}
    running = state != "crashed"
    return {
        "phase": "Running",
        "conditions": [{"type": "Ready", "status": str(state == "ready"), "lastTransitionTime": START if state == "stuck" else LATER}],
        "containerStatuses": [{
            "name": "rollcall",
            "started": running,
            "ready": state in ("ready", "machine lost"),
            "state": {"running": {"startedAt": START}} if running else {"waiting": {"reason": "CrashLoopBackOff"}},
        }],
    }


class Upgrades(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), API))
        self.objects = self.server.objects = discovery()
        thread = threading.Thread(target=self.server.serve_forever, args=(0.01,))
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(self.server.shutdown)

    def helm(self, *args):
        return subprocess.run(
            ["helm", "--kube-apiserver", f"http://127.0.0.1:{self.server.server_port}", "-n", "default", *args, "--disable-openapi-validation"],
            env={"PATH": os.environ["PATH"], "HOME": str(self.work)},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120, check=False,
        )

    def install(self, values="", chart=CHART):
        result = self.helm("install", "rollcall", chart, "--set", values)
        self.assertEqual(result.returncode, 0, result.stdout)
        return [self.pod(i, "ready") for i in range(self.objects[SET]["spec"]["replicas"])]

    def pod(self, ordinal, state, claimed=EARLIER):
        pod = copy.deepcopy(self.objects[SET]["spec"]["template"])
        pod.update(apiVersion="v1", kind="Pod", status=pod_status(state))
        pod["metadata"]["creationTimestamp"] = START
        self.objects[f"{CORE}/pods/rollcall-{ordinal}"] = None if state == "missing" else pod
        self.objects[f"{CORE}/persistentvolumeclaims/data-rollcall-{ordinal}"] = {
            "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": {"creationTimestamp": claimed}, "status": {"phase": "Bound" if claimed else "Pending"},
        }
        return pod

    def upgrade(self, status, values, texts):
        result = self.helm("upgrade", "rollcall", CHART, "--dry-run=server", "--reuse-values", "--set", values)
        self.assertEqual(result.returncode, status, result.stdout)
        for text in texts:
            self.assertIn(text, result.stdout)
        return result.stdout

    def allowed(self, values, *texts):
        return self.upgrade(0, values, texts)

    def refused(self, values, *texts):
        self.upgrade(1, values, texts)

    def test_notes(self):
        self.install()
        self.allowed("replicaCount=5,backup.s3url=a,args={--auth}", "no memory limit", "replicaCount. Use replicas.",
                     "the value backup.s3url", "--user admin", "Its password")
        self.assertNotIn("does not know", self.allowed("global.a=1,podLabels.a=b", "port-forward", "--user admin", "Its password", "accounts password admin"))

    def test_only_removed_members_leave(self):
        self.install("replicas=5")
        self.pod(4, "removed")
        for state in ("ready", "crashed", "stuck", "pending", "missing", "machine lost"):
            with self.subTest(state):
                self.pod(3, state)
                self.refused("replicas=3", "\nrollcall-3 may still vote", "members remove rollcall-3")
        pod = self.pod(3, "removed")
        self.allowed("replicas=3", "delete pvc data-rollcall-4", pod["metadata"]["annotations"]["rollcall.io/template"])

    def test_a_growth_that_never_ran_is_undone(self):
        self.install("replicas=5")
        self.pod(3, "pending", claimed=None)
        self.pod(4, "pending", claimed=START)
        self.allowed("replicas=3", "volume is being replaced", "members remove rollcall-3", "members remove rollcall-4")

    def test_small_sizes(self):
        self.install()
        self.refused("replicas=0", "stops the whole cluster", "skipUpgradeCheck=2")
        self.assertNotIn("delete pvc", self.allowed("replicas=0,skipUpgradeCheck=2"))
        self.pod(2, "removed")
        self.refused("replicas=1", "rollcall-1 may still vote")
        self.allowed("replicas=2", "fewer than three")

    def test_a_confirmation_covers_one_revision(self):
        self.install("skipUpgradeCheck=true")
        self.refused("replicas=2", "may still vote")
        self.refused("replicas=2,skipUpgradeCheck=3", "may still vote")
        self.pod(0, "crashed")
        self.allowed("image=other:1", "WARNING: skipUpgradeCheck=true")

    def test_peers_that_cannot_talk_need_a_pause(self):
        self.install()
        for values in ("peerIssuer.name=ca", "args={--tls-cert-file,/a}", "clusterSecret=other",
                       "extraEnv[0].name=ROLLCALL_TLS_CERT_FILE,extraEnv[0].value=/a"):
            self.refused(values, "needs a pause", "delete pod --wait=false rollcall-0 rollcall-1\n")
        self.allowed("peerIssuer.name=ca,skipUpgradeCheck=2", "delete pod --wait=false rollcall-0 rollcall-1\n")
        self.allowed("clientTLSSecret=clients")

    def test_peer_tls_is_undone_beside_pods_of_an_older_chart(self):
        pods = self.install("peerIssuer.name=ca")
        self.refused("peerIssuer.name=", "needs a pause")
        for pod in pods:
            del pod["metadata"]["annotations"]
            pod["spec"]["containers"][0]["args"] = ["serve"]
        self.pod(2, "stuck")
        self.assertNotIn("--tls-cert-file", self.allowed("peerIssuer.name="))

    def test_no_second_pod_stops(self):
        self.install()
        for state in ("missing", "crashed"):
            self.pod(1, state)
            self.refused("image=other:1", "rollcall-1 is not ready", "also stop rollcall-2", "Undo a stalled rollout")
        self.allowed("service.annotations.a=b")
        self.pod(2, "crashed")
        self.allowed("image=other:1")

    def test_a_lower_memory_limit_names_its_undo(self):
        self.install("resources.limits.memory=1.5Gi,image=rollcall:v2")
        self.allowed("resources.limits.memory=1600M", "lowers the memory limit", "newer than 1.1.0", "resources.limits.memory=1.5Gi")
        self.assertNotIn("WARNING", self.allowed("resources.limits.memory=1536Mi"))
        self.allowed("resources.limits.memory=", '"limits":{}', "no memory limit")

    def test_a_tighter_limit_must_stop_at_one_pod(self):
        pod = self.install("image=rollcall:1.1.0,resources.limits.memory=2Gi")[0]
        self.refused("resources.limits.memory=1Gi", "Upgrade the image first", "skipUpgradeCheck=2")
        self.refused("resources.limits.memory=1Gi,replicas=5,image=rollcall:v2", "separate upgrades")
        self.allowed("resources.limits.memory=3Gi,replicas=5")
        del pod["spec"]["containers"][0]["resources"]["limits"]
        self.refused("replicas=5", "separate upgrades")
        self.refused("replicas=3", "adds a memory limit", "Upgrade the image first")

    def test_an_unready_voter_may_hold_the_majority(self):
        self.install()
        self.pod(2, "stuck")
        self.allowed("image=other:1")
        self.pod(1, "missing")
        self.refused("image=other:1", "rollcall-2 is unready but running", "skipUpgradeCheck=2")
        self.allowed("service.annotations.a=b")

    def test_a_chosen_image_is_not_lost(self):
        self.install("image=example/rollcall:v2")
        result = self.helm("upgrade", "rollcall", CHART, "--dry-run=server", "--set", "replicas=3")
        self.assertIn("forgot --reuse-values", result.stdout)
        self.refused("image.repository=example/rollcall", "Set image.tag")
        self.refused("image.pullPolicy=Always", "Set image.repository and image.tag")

    def test_a_default_image_follows_the_chart(self):
        old = shutil.copytree(CHART, self.work / "old")
        (old / "Chart.yaml").write_text("{apiVersion: v2, name: rollcall, version: 1.0.0, appVersion: 1.0.0}")
        self.install(chart=old)
        self.assertNotIn("rollcall:1.0.0", self.allowed(""))
        del self.objects[SET]["metadata"]["annotations"]["rollcall.io/default-tag"]
        self.allowed("")

    def test_an_older_charts_reused_image_gets_a_warning(self):
        old = shutil.copytree(CHART, self.work / "old")
        with (old / "values.yaml").open("a") as values:
            values.write("image: rollcall:1.1.0\n")
        self.install(chart=old)
        self.allowed("", "the pods get rollcall:1.1.0", "--set image=")
        self.assertNotIn("older than this chart", self.allowed("image=rollcall:1.2.0"))

    def test_the_kept_peers_are_adopted(self):
        self.install()
        path = f"{CORE}/configmaps/rollcall-peers"
        kept = self.objects[path]
        self.assertEqual(kept["metadata"]["annotations"]["helm.sh/resource-policy"], "keep")
        self.objects = self.server.objects = discovery() | {path: kept}
        result = self.helm("install", "rollcall", CHART, "--dry-run=server")
        self.assertEqual(result.returncode, 0, result.stdout)
        old = shutil.copytree(CHART, self.work / "old")
        template = old / "templates/statefulset.yaml"
        template.write_text(template.read_text().rpartition("---")[0])  # Drops the ConfigMap.
        self.install(chart=old)
        self.allowed("", "kind: ConfigMap")

    def test_other_placement_gets_a_warning(self):
        self.install()[0]["spec"]["tolerations"] = [{"key": "node.kubernetes.io/not-ready"}]
        self.assertNotIn("pods' tolerations", self.allowed("nodeSelector.a=b,topologyKey=zone", "pods' nodeSelector", "pods' affinity"))

    def test_a_reset_needs_a_stateful_set(self):
        result = self.helm("install", "rollcall", CHART, "--set", "auth.resetPassword=true")
        self.assertIn("starts every pod on loopback", result.stdout)
        del self.objects[SET]
        self.refused("", "needs a running StatefulSet")
        self.allowed("auth.resetPassword=false")

    def test_the_login_has_a_client_certificate(self):
        self.install()
        self.allowed("args={--http-tls-client-ca-file=/a}", "--ca-file ca.pem --cert-file client.pem --key-file client-key.pem\n")

    def test_the_notes_follow_tls_required(self):
        self.install("clientTLSSecret=clients")
        self.allowed("args={--tls-required}", "Clients use https://", "--user admin --ca-file ca.pem\n")

    def test_an_installation_names_both_ways_in(self):
        notes = self.helm("install", "rollcall", CHART).stdout
        self.assertIn("Clients use rollcall.default.svc:8848.", notes)
        self.assertIn("need an account", notes)
        self.assertIn("extraEnv.ROLLCALL_AUTH=false", notes)

    def test_a_change_of_who_needs_a_login_is_named(self):
        pod = self.install("auth.adminPasswordSecret=admin")[0]
        self.assertNotIn("--auth", pod["spec"]["containers"][0]["args"])
        self.assertNotRegex(self.allowed(""), "WARNING: (this upgrade|every client|the cluster)")
        self.allowed("auth.enabled=true", "asks every client for a login", "- --auth\n")
        self.allowed("extraEnv.ROLLCALL_AUTH=false", "opens the cluster")
        self.allowed("extraEnv.ROLLCALL_AUTH=off", "opens the cluster")

    def test_removing_auth_needs_a_decision(self):
        self.install("auth.enabled=true,auth.adminPasswordSecret=admin")
        self.refused("auth.enabled=false", "could open the cluster", "auth.enabled=true", "extraEnv.ROLLCALL_AUTH=false")
        self.refused("auth.enabled=false,auth.resetPassword=true", "could open the cluster")
        self.allowed("auth.enabled=false,extraEnv.ROLLCALL_AUTH=false", "opens the cluster", "extraEnv.ROLLCALL_AUTH=true")
        self.allowed("auth.enabled=false,extraEnv.ROLLCALL_AUTH=true")
        self.allowed("auth.enabled=false,skipUpgradeCheck=2", "may open the cluster")

    def test_auth_counts_in_the_template_and_in_the_pods(self):
        self.install()
        template = self.objects[SET]["spec"]["template"]["spec"]["containers"][0]
        template["args"].append("--auth")
        self.refused("", "could open the cluster")
        self.pod(0, "ready")
        template["args"].remove("--auth")
        self.refused("", "could open the cluster")

    def test_a_stopped_cluster_keeps_auth(self):
        self.install("replicas=0,extraEnv.ROLLCALL_AUTH=true")
        self.refused("replicas=3,extraEnv.ROLLCALL_AUTH=", "could open the cluster")
        self.allowed("replicas=3")

    def test_the_end_of_a_reset_keeps_auth(self):
        self.install("replicas=1,auth.enabled=true,auth.adminPasswordSecret=admin,auth.resetPassword=true")
        self.refused("auth.resetPassword=false,auth.enabled=false", "could open the cluster")
        self.allowed("auth.resetPassword=false")

    def test_closing_leaves_no_value_that_opens(self):
        self.install("extraEnv.ROLLCALL_AUTH=false,auth.adminPasswordSecret=admin")
        self.refused("auth.enabled=true", "--set extraEnv.ROLLCALL_AUTH=true")
        self.allowed("auth.enabled=true,extraEnv.ROLLCALL_AUTH=true", "asks every client for a login")

    def test_removing_the_variable_closes_nothing(self):
        self.install("args={--auth=false}")
        self.allowed("args={--log-level=info}", "stays open")
        self.allowed("args={--auth}", "asks every client for a login")

    def test_the_end_of_a_reset_changes_no_decision(self):
        self.install("replicas=1,auth.resetPassword=true")
        self.assertNotIn("stays open", self.allowed("auth.resetPassword=false"))

    def test_prometheus_needs_an_account(self):
        self.install()
        self.allowed("serviceMonitor.enabled=true", "refuses Prometheus")
        for remedy in "serviceMonitor.basicAuthSecret=a", "extraEnv.ROLLCALL_AUTH=false":
            self.assertNotIn("refuses Prometheus", self.allowed(f"serviceMonitor.enabled=true,{remedy}"))

    def test_a_removed_link_is_named(self):
        link = "links[0].servers={http://127.0.0.1:1},links[0].name="
        self.install(link + "east-west")
        self.allowed(link + "east-north", "removes the link east-west")
        self.assertNotIn("removes the link", self.allowed(link + "east-west"))

    def test_a_reset_reaches_one_pod_once(self):
        self.install("auth.enabled=true,auth.adminPasswordSecret=admin")
        output = self.allowed("auth.resetPassword=true", "partition: 2", "--http-addr=127.0.0.1:", "--grpc-addr=127.0.0.1:")
        self.assertNotRegex(output, "/livez|--auth-admin-password-file")
        self.refused("auth.resetPassword=true,replicas=5", "separate upgrades")
        self.objects[SET]["status"] = {"currentRevision": "a", "updateRevision": "b"}
        self.refused("auth.resetPassword=true", "must wait")
        self.objects[SET]["spec"]["updateStrategy"] = {"rollingUpdate": {"partition": 2}}
        self.pod(2, "stuck")
        self.refused("auth.resetPassword=true,image=other:1", "still set")
        self.allowed("auth.resetPassword=false")

    def test_reused_values_lack_the_newer_defaults(self):
        old = shutil.copytree(CHART, self.work / "old")
        (old / "values.yaml").write_text("{image: 'rollcall:1', replicas: 3, clusterSecret: rollcall, storage: {size: 1Gi}}")
        self.install("image=example/rollcall:1", old)
        self.allowed("resources.limits.memory=1Gi", "adds a memory limit", "runAsGroup: 65532", "image: example/rollcall:1")
        self.refused("image.tag=2", "Set image.repository")
        self.allowed("image.repository=example/rollcall,image.tag=2", "image: example/rollcall:2")


if __name__ == "__main__":
    unittest.main()
