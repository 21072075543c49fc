"""Lets the runner use nacos-sdk-python 2 and 3.

Reads a request a line, in JSON, from its input, and writes a line for each answer and for
each callback to its output. The README of test/compat has the requests. An argument
names the module that serves those about the AI registry.
"""

import asyncio
import importlib
import json
import logging
import os
import sys
import time

import reconnects
from configs import Configs
from v2.nacos import (
    BatchRegisterInstanceParam,
    ClientConfigBuilder,
    DeregisterInstanceParam,
    ListInstanceParam,
    ListServiceParam,
    NacosNamingService,
    RegisterInstanceParam,
    SubscribeServiceParam,
    TLSConfig,
)

MAX_LINE = 1 << 20
ABILITIES = ["batch", "unbatch", "persistent", "supervise", "swap"]


def micros():
    return time.time_ns() // 1000


def write(line):
    sys.__stdout__.write(json.dumps(line) + "\n")
    sys.__stdout__.flush()


def to_hosts(instances):
    return [
        {
            "ip": i.ip,
            "port": i.port,
            "weight": i.weight,
            "cluster": i.clusterName,
            "healthy": i.healthy,
            "ephemeral": i.ephemeral,
            "metadata": i.metadata or {},
        }
        for i in instances or []
    ]


def names(request):
    return {"service_name": request["service"], "group_name": request["group"]}


def to_params(request):
    return [
        RegisterInstanceParam(
            ip=h["ip"],
            port=h["port"],
            weight=h["weight"],
            cluster_name=h.get("cluster") or "",
            metadata=h.get("metadata") or {},
            ephemeral=h["ephemeral"],
            **names(request),
        )
        for h in request["hosts"]
    ]


def settings(request):
    builder = (
        ClientConfigBuilder()
        .server_address(request["servers"])
        .access_key(os.getenv("AGENT_ACCESS_KEY", ""))
        .secret_key(os.getenv("AGENT_SECRET_KEY", ""))
        .username(request.get("user"))
        .password(request.get("password"))
        .namespace_id(request.get("namespace") or "")
        .log_dir(os.path.join(os.getcwd(), "log"))
        .cache_dir(os.path.join(os.getcwd(), "cache", request["client"]))
        .log_level(logging.WARNING)
        .load_cache_at_start(False)
    )
    if request.get("tls"):
        builder.tls_config(TLSConfig(enabled=True, ca_file="ca.pem", cert_file="unused.pem", key_file="unused-key.pem"))
    config = builder.build()
    config.set_update_cache_when_empty(True)
    return config


class Agent:
    """The naming clients of this process by name, and what they have subscribed to."""

    def __init__(self):
        self.clients = {}
        self.callbacks = {}
        self.configs = Configs(settings, write)
        self.ai = importlib.import_module(sys.argv[1]).Ai(settings) if sys.argv[1:] else None

    async def call(self, request):
        """Carries one request out; waits as long as the client does."""
        do = request["do"]
        if do.startswith("config-"):
            return await self.configs.call(request)
        if do.startswith("ai-"):
            return await self.ai.call(request)
        if do.startswith("reconnect-"):
            return await reconnects.call(request, self.clients | (self.ai.clients if self.ai else {}))
        if do == "open":
            return await self.open(request)
        if do not in self.ACTIONS:
            raise ValueError(f"do {do!r}: unknown")
        return await self.ACTIONS[do](self, self.clients[request["client"]], request)

    async def open(self, request):
        self.clients[request["client"]] = await NacosNamingService.create_naming_service(settings(request))
        return {}

    async def close(self, naming, _):
        await naming.grpc_client_proxy.close_client()
        return {}

    async def supervise(self, naming, request):
        """Restarts the SDK's background tasks when they end, and reports each time.

        The SDK cancels the calls on a connection that it closes. A task that waits for such a call takes
        that for its own cancellation, and the client never reconnects or registers again.
        """
        rpc, redo = naming.grpc_client_proxy.rpc_client, naming.grpc_client_proxy.redo_service

        def watch(owner, name, run):
            def ended(_):
                if not rpc.is_shutdown() and not redo._stop_event.is_set():
                    write({"event": "restart", "client": request["client"], "change": name, "began": micros()})
                    setattr(owner, name, asyncio.create_task(run()))
                    watch(owner, name, run)

            getattr(owner, name).add_done_callback(ended)

        watch(rpc, "health_check_task", rpc.health_check_periodically)
        watch(rpc, "reconnection_task", rpc.reconnection_handler)
        watch(redo, "_listen_task", redo._execute_redo_task)
        return {}

    async def register(self, naming, request):
        return self.done(await naming.register_instance(to_params(request)[0]))

    async def batch(self, naming, request):
        params = BatchRegisterInstanceParam(instances=to_params(request), **names(request))
        return self.done(await naming.batch_register_instances(params))

    async def unbatch(self, naming, request):
        params = BatchRegisterInstanceParam(instances=to_params(request), **names(request))
        return self.done(await naming.batch_deregister_instances(params))

    async def deregister(self, naming, request):
        host = request["hosts"][0]
        params = DeregisterInstanceParam(
            ip=host["ip"],
            port=host["port"],
            cluster_name=host.get("cluster") or "",
            ephemeral=host["ephemeral"],
            **names(request),
        )
        return self.done(await naming.deregister_instance(params))

    async def subscribe(self, naming, request):
        await naming.subscribe(self.subscription(request))
        return {}

    async def unsubscribe(self, naming, request):
        await naming.unsubscribe(self.subscription(request))
        return {}

    async def query(self, naming, request):
        params = ListInstanceParam(subscribe=False, healthy_only=None, **names(request))
        return {"hosts": to_hosts(await naming.list_instances(params))}

    async def cached(self, naming, request):
        params = ListInstanceParam(subscribe=True, healthy_only=None, **names(request))
        return {"hosts": to_hosts(await naming.list_instances(params))}

    async def list(self, naming, request):
        params = ListServiceParam(
            namespace_id=request.get("namespace") or "",
            group_name=request["group"],
            page_no=request["page"],
            page_size=request["size"],
        )
        found = await naming.list_services(params)
        return {"names": found.services, "count": found.count}

    def subscription(self, request):
        client, group, service = request["client"], request["group"], request["service"]

        async def called_back(instances):
            now = micros()
            write(
                {
                    "event": "push",
                    "client": client,
                    "group": group,
                    "service": service,
                    "hosts": to_hosts(instances),
                    "began": now,
                    "ended": now,
                }
            )

        callback = self.callbacks.setdefault((client, group, service), called_back)
        return SubscribeServiceParam(subscribe_callback=callback, **names(request))

    @staticmethod
    def done(accepted):
        if not accepted:
            raise RuntimeError("refused")
        return {}

    ACTIONS = {
        "close": close,
        "supervise": supervise,
        "register": register,
        "batch": batch,
        "unbatch": unbatch,
        "deregister": deregister,
        "subscribe": subscribe,
        "unsubscribe": unsubscribe,
        "query": query,
        "cached": cached,
        "lookup": cached,
        "list": list,
    }


async def answer(agent, request):
    began = micros()
    try:
        line = await agent.call(request)
    # Whatever the client raises is an answer to the runner. It cancels the calls on a connection that it closes.
    except (Exception, asyncio.CancelledError) as e:
        line = {"error": f"{type(e).__name__}: {e}"}
    write({"id": request["id"], "began": began, "ended": micros(), **line})


async def main():
    reader = asyncio.StreamReader(limit=MAX_LINE)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    agent, running = Agent(), set()
    write({"event": "ready", "names": ABILITIES})
    while line := await reader.readline():
        task = asyncio.create_task(answer(agent, json.loads(line)))
        running.add(task)
        task.add_done_callback(running.discard)
    os._exit(0)  # nobody asks any more; the client has tasks that go on for ever


if __name__ == "__main__":
    sys.stdout = sys.stderr  # the client may print; the lines must not be mixed with that
    asyncio.run(main())
