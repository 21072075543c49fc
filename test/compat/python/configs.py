"""The configuration clients of agent.py."""

import asyncio
import time

from v2.nacos import ConfigParam, NacosConfigService


class Configs:
    """The configuration clients of this process by name."""

    def __init__(self, settings, write):
        self.settings = settings
        self.write = write
        self.clients = {}

    async def call(self, request):
        """Carries one request out; waits as long as the client does."""
        do = request["do"]
        if do == "config-open":
            self.clients[request["client"]] = await NacosConfigService.create_config_service(self.settings(request))
            return {}
        if do not in self.ACTIONS:
            raise ValueError(f"do {do!r}: unknown")
        return await self.ACTIONS[do](self, self.clients[request["client"]], request)

    async def publish(self, client, request):
        return done(await client.publish_config(param(request, content=request["content"], cas_md5=request.get("md5", ""))))

    async def remove(self, client, request):
        return done(await client.remove_config(param(request)))

    async def read(self, client, request):
        content = await client.get_config(param(request))
        # From its snapshot the SDK returns the content together with its encryption key.
        return {"content": content[0] if isinstance(content, tuple) else content}

    async def listen(self, client, request):
        async def called_back(_namespace, group, data_id, content):
            self.event("config", request, group=group, dataId=data_id, content=content)

        await client.add_listener(request["dataId"], request["group"], called_back)
        return {}

    async def supervise(self, client, request):
        """Restarts the SDK's background tasks when they end; Agent.supervise says why they do."""
        proxy = client.grpc_client_proxy
        rpc = await proxy.fetch_rpc_client()

        def watch(owner, name, run):
            def ended(_):
                self.event("restart", request, change=name)
                setattr(owner, name, asyncio.create_task(run()))
                watch(owner, name, run)

            getattr(owner, name).add_done_callback(ended)

        watch(rpc, "health_check_task", rpc.health_check_periodically)
        watch(rpc, "reconnection_task", rpc.reconnection_handler)
        watch(proxy, "listen_task", proxy._execute_config_listen_task)
        return {}

    def event(self, name, request, **fields):
        self.write({"event": name, "client": request["client"], "began": time.time_ns() // 1000, **fields})

    ACTIONS = {
        "config-publish": publish,
        "config-remove": remove,
        "config-read": read,
        "config-listen": listen,
        "config-supervise": supervise,
    }


def param(request, **more):
    return ConfigParam(data_id=request["dataId"], group=request["group"], **more)


def done(accepted):
    if not accepted:
        raise RuntimeError("refused")
    return {}
