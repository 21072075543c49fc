"""Provokes and counts the ends of the SDK's background tasks, and applies the manual's remedy."""

import asyncio
import importlib
import pathlib
import sys

from v2.nacos.transport.rpc_client import ReconnectContext

EXAMPLE = pathlib.Path(__file__).resolve().parents[3] / "examples" / "fastapi"


async def call(request, clients):
    do = request["do"]
    if do == "reconnect-remedy":
        sys.path.append(str(EXAMPLE))
        importlib.import_module("nacos_reconnect")
        return {}
    if do == "reconnect-dead":
        return {"names": [name for client in clients.values() for name in dead_tasks(client.grpc_client_proxy)]}
    if do == "reconnect-interrupt":
        await asyncio.gather(*(interrupt(client.grpc_client_proxy) for client in clients.values()))
        return {}
    raise ValueError(f"do {do!r}: unknown")


def dead_tasks(proxy):
    rpc = proxy.rpc_client
    tasks = {"redo": proxy.redo_service._listen_task, "health check": rpc.health_check_task, "reconnect": rpc.reconnection_task}
    return [name for name, task in tasks.items() if task.done()]


async def interrupt(proxy):
    """Reconnects three times: to give the redo task work, under its call, and under a health check."""
    rpc = proxy.rpc_client
    await rpc.reconnect(ReconnectContext(None, False))
    await reconnect_under(rpc, lambda kind: kind != "HealthCheckRequest", proxy.redo_service.start_redo_task)
    await reconnect_under(rpc, lambda kind: kind == "HealthCheckRequest")


async def reconnect_under(rpc, matches, prompt=None):
    """Runs the SDK's own reconnect, and holds it up until a matching call has begun on the old connection."""
    stub, begun = rpc.current_connection.client, asyncio.Event()
    send = stub.request

    def send_and_tell(payload, **options):
        if matches(payload.metadata.type):
            begun.set()
        return send(payload, **options)

    async def connect_slowly(server):
        del rpc.connect_to_server
        connection = await rpc.connect_to_server(server)
        stub.request = send_and_tell
        if prompt:
            await prompt()
        await begun.wait()
        return connection

    rpc.connect_to_server = connect_slowly
    await rpc.reconnect(ReconnectContext(None, False))
