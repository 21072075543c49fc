"""The data that the live check puts into Nacos: 100 services with the application's, and 200 configurations."""

import json
from typing import Any

from peers import Registry

NAMESPACES = ("", "prod", "staging")
GREETER = {"tenant": "", "group": "DEFAULT_GROUP", "dataId": "greeter.properties"}
# Timeouts of an hour. Nacos still needs a heartbeat within 3 minutes.
LASTING = json.dumps({"preserved.heart.beat.timeout": "3600000", "preserved.ip.delete.timeout": "3600000"})
CONTENTS = (
    ("yaml", "n: {n}\r\nname: 订单 🚀\r\n"),
    ("json", '{{"n": {n}, "broken": '),
    ("properties", "\ufeffn={n}\n\n"),
    ("xml", "<a n='{n}'>&amp;</a>"),
    ("text", "  {n}\t+%20&=\x00 "),
    ("html", "<script>alert({n})</script>"),
    ("toml", "n = {n}\n"),
)


def config_key(n: int) -> dict[str, str]:
    prefix = "cipher-aes-" if n == 1 else ""
    return {"tenant": NAMESPACES[n % 3], "group": f"G{n % 2}", "dataId": f"{prefix}app:{n}.{CONTENTS[n % 7][0]}"}


def config_keys() -> list[dict[str, str]]:
    return [GREETER, *(config_key(n) for n in range(1, 200))]


def publish(to: Registry, n: int, **changes: str) -> None:
    kind, text = CONTENTS[n % 7]
    params = {**config_key(n), "type": kind, "content": text.format(n=n)}
    if n % 4 == 0:
        params |= {"desc": f"说明 {n}", "appName": "shop", "config_tags": "b,a", "use": "u", "effect": "e", "schema": "{}"}
    if n == 1:
        params["encryptedDataKey"] = "a2V5"
    to.must("POST", "/cs/configs", params | changes)


def service(n: int) -> dict[str, Any]:
    return {"namespaceId": NAMESPACES[n % 3] or "public", "serviceName": f"G{n % 2}@@svc-{n}"}


def ephemerals() -> list[dict[str, Any]]:
    return [{**service(n), "ip": f"127.0.2.{n}", "port": 1, "metadata": LASTING} for n in range(80, 100)]


def seed(nacos: Registry) -> None:
    for name in NAMESPACES[1:]:
        nacos.must("POST", "/console/namespaces", {"customNamespaceId": name, "namespaceName": name.title()})
    nacos.must("POST", "/cs/configs", {**GREETER, "type": "properties", "content": "greeter.motto=first"})
    for n in range(1, 200):
        publish(nacos, n)
    nacos.must("POST", "/cs/configs", {**config_key(2), "content": "beta=2"}, {"betaIps": "127.0.0.9,127.0.0.10"})
    nacos.must("POST", "/cs/configs", {**config_key(3), "content": "<canary/>", "tag": "canary"})
    for n in range(1, 80):
        instance = {"ip": f"127.0.1.{n}", "port": 1, "ephemeral": "false", "weight": n / 10, "metadata": json.dumps({"区": str(n)})}
        # Nothing listens on port 1. Services 1 and 2 are probed and go down; 1 has no settings at all.
        checker = {"type": "HTTP", "path": "/health", "expectedResponseCode": 204} if n == 2 else {"type": "NONE"}
        if n > 1:
            nacos.must("POST", "/ns/service", {**service(n), "protectThreshold": n % 2 / 2})
            cluster = {"clusterName": "DEFAULT", "checkPort": 80, "useInstancePort4Check": "true", "healthChecker": json.dumps(checker)}
            nacos.must("PUT", "/ns/cluster", service(n) | cluster)
        nacos.must("POST", "/ns/instance", service(n) | instance)
    for instance in ephemerals():
        nacos.must("POST", "/ns/instance", instance)
