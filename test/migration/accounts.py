#!/usr/bin/env python3
"""Gives an empty Nacos with authentication some accounts, and records what each of them may do there.

    NACOS_PASSWORD=... test/migration/accounts.py 127.0.0.1:8848 MAJOR_VERSION > FILE

The Go tests import the recorded accounts, and expect the same access from rollcall.
"""

import json
import os
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

ROLES = {
    "shop": "shop", "reader": "readers", "张三": "readers", "weak": "readers", "LDAP_eve": "readers", "admin": "readers",
    "blank": "blank", "spelled": "spelled", "regex": "regex", "nobody": "",
}
PERMISSIONS = [
    ("shop", "prod:*:*", "rw"), ("readers", "prod:*:config/*", "r"), ("blank", ":*:*", "rw"),
    ("spelled", "public:*:*", "rw"), ("regex", "(prod|dev):*:*", "r"),
]
CACHE_SECONDS = 16  # until Nacos knows of a new user, role or permission


def password(user: str) -> str:
    return "nacos" if user == "weak" else user + "-secret"


class Session:
    def __init__(self, address: str, user: str, secret: str) -> None:
        self.base, self.token = f"http://{address}/nacos", ""
        self.token = json.loads(self.must("POST", "/v1/auth/users/login", username=user, password=secret))["accessToken"]

    def call(self, method: str, target: str, **form: str) -> tuple[int, str]:
        headers = {"Authorization": "Bearer " + self.token} if self.token else {}
        request = urllib.request.Request(self.base + target, urllib.parse.urlencode(form).encode() or None, headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=60) as response:
                return response.status, response.read().decode()
        except urllib.error.HTTPError as refusal:
            return refusal.code, refusal.read().decode()

    def must(self, method: str, target: str, **form: str) -> str:
        status, body = self.call(method, target, **form)
        if status != 200:
            sys.exit(f"{method} {target}: {status} {body}")
        return body


def fill(admin: Session, route: str) -> None:
    for user in ROLES:
        admin.must("POST", route.format("user"), username=user, password=password(user))
    time.sleep(CACHE_SECONDS)
    for user, role in ROLES.items():
        if role:
            admin.must("POST", route.format("role"), username=user, role=role)
    time.sleep(CACHE_SECONDS)
    for role, resource, action in PERMISSIONS:
        admin.must("POST", route.format("permission"), role=role, resource=resource, action=action)
    time.sleep(CACHE_SECONDS)


def requests() -> list[str]:
    found = []
    for namespace in ("", "public", "prod", "dev"):
        config, service = f"dataId=a&group=G&tenant={namespace}", f"serviceName=s&namespaceId={namespace}"
        found += [f"GET /v1/cs/configs?{config}", f"DELETE /v1/cs/configs?{config}",
                  f"GET /v1/ns/instance/list?{service}", f"DELETE /v1/ns/instance?{service}&ip=127.0.0.1&port=1"]
    return found


def main(address: str, major: str) -> None:
    admin = Session(address, "nacos", os.environ["NACOS_PASSWORD"])
    route, listing, state = ("/v3/auth/{}", "/list", "/v3/admin/core/state") if major == "3" else ("/v1/auth/{}s", "", "/v1/console/server/state")
    fill(admin, route)
    lists = [route.format(kind) + listing + "?pageNo=1&pageSize=500&search=accurate" for kind in ("user", "role", "permission")]
    statuses = {}
    for user in ROLES:
        session = Session(address, user, password(user))
        statuses[user] = " ".join(str(session.call(*line.split())[0]) for line in requests())
    responses = {"/nacos" + target: {"status": 200, "body": admin.must("GET", target)} for target in [state, *lists]}
    print(json.dumps({"responses": responses, "requests": requests(), "statuses": statuses}, indent=1, ensure_ascii=False))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
