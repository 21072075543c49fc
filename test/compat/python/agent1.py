"""Lets the runner use nacos-sdk-python 1, which speaks HTTP.

Besides configurations it serves only "open", "register" and "query". The README of test/compat has the requests.
"""

import json
import multiprocessing
import os
import sys
import threading
import time

import nacos

READ_TIMEOUT = 10  # seconds
HEARTBEAT_INTERVAL = 5  # seconds; without one, the SDK sends no heartbeats

clients = {}
writing = threading.Lock()


def write(line):
    with writing:
        print(json.dumps({"began": time.time_ns() // 1000, **line}), file=sys.__stdout__, flush=True)


def connect(request):
    client = nacos.NacosClient(
        request["servers"],
        namespace=request.get("namespace"),
        username=request.get("user"),
        password=request.get("password"),
        logDir="log",
    )
    client.set_options(snapshot_base=os.path.join("cache", request["client"]), default_timeout=READ_TIMEOUT)
    return client


def call(request):
    """Carries one request out; blocks as long as the client does."""
    do, name = request["do"], request["client"]
    if do in ("open", "config-open"):
        clients[name] = connect(request)
        return {}
    if do.startswith("config-"):
        return call_configs(clients[name], request)
    return call_naming(clients[name], request)


def call_naming(client, request):
    do, service, group = request["do"], request["service"], request["group"]
    if do == "register":
        host = request["hosts"][0]
        return done(
            client.add_naming_instance(service, host["ip"], host["port"], group_name=group, heartbeat_interval=HEARTBEAT_INTERVAL)
        )
    if do == "query":
        return {"hosts": client.list_naming_instance(service, group_name=group)["hosts"]}
    raise ValueError(f"do {do!r}: unknown")


def call_configs(client, request):
    do, name, data_id, group = request["do"], request["client"], request["dataId"], request["group"]
    if do == "config-publish":
        return done(client.publish_config(data_id, group, request["content"]))
    if do == "config-remove":
        return done(client.remove_config(data_id, group))
    if do == "config-read":
        return {"content": client.get_config(data_id, group)}
    if do == "config-listen":
        event = {"event": "config", "client": name, "group": group, "dataId": data_id}
        client.add_config_watcher(data_id, group, lambda change: write({**event, "content": change["content"]}))
        return {}
    raise ValueError(f"do {do!r}: unknown")


def done(accepted):
    return {} if accepted else {"error": "refused"}


def answer(request):
    try:
        line = call(request)
    except Exception as e:  # whatever the client raises is an answer to the runner
        line = {"error": f"{type(e).__name__}: {e}"}
    write({"id": request["id"], **line})


def end_forks_with_this_process():
    """The SDK forks a process for each client that listens, which would outlive a SIGKILL of the agent."""
    alive, holder = os.pipe()

    def wait():
        os.read(alive, 1)
        os._exit(0)

    def in_child():
        os.close(holder)
        threading.Thread(target=wait, daemon=True).start()

    os.register_at_fork(after_in_child=in_child)


def main():
    # The client starts processes. Those of the default fork server would outlive a killed agent and keep its output open.
    multiprocessing.set_start_method("fork")
    end_forks_with_this_process()
    write({"event": "ready", "names": []})
    # Not sys.stdin: a fork closes that, and would wait for ever for the lock that this thread holds.
    for line in os.fdopen(os.dup(0), "rb"):
        threading.Thread(target=answer, args=(json.loads(line),), daemon=True).start()
    os._exit(0)  # nobody asks any more; the client has threads that go on for ever


if __name__ == "__main__":
    sys.stdout = sys.stderr  # the client may print; the lines must not be mixed with that
    main()
