"""A FastAPI service that is registered while it runs and lists its peers."""

import os
from contextlib import asynccontextmanager

import uvicorn
from fastapi import FastAPI
from v2.nacos import ClientConfigBuilder, DeregisterInstanceParam, ListInstanceParam, NacosNamingService, RegisterInstanceParam

import nacos_reconnect  # noqa: F401 - without it, the SDK can stay unregistered after an outage

SERVICE = "fastapi-greeter"
REGISTRY = os.getenv("REGISTRY", "127.0.0.1:8848")
IP = os.getenv("IP", "127.0.0.1")
PORT = int(os.getenv("PORT", "8080"))


@asynccontextmanager
async def lifespan(app: FastAPI):
    config = ClientConfigBuilder().server_address(REGISTRY).load_cache_at_start(False).build()
    naming = app.state.naming = await NacosNamingService.create_naming_service(config)
    try:
        await naming.register_instance(RegisterInstanceParam(service_name=SERVICE, ip=IP, port=PORT))
        yield
        # shutdown only closes the connection, which the registry cannot tell from a crash.
        await naming.deregister_instance(DeregisterInstanceParam(service_name=SERVICE, ip=IP, port=PORT))
    finally:
        await naming.shutdown()


app = FastAPI(lifespan=lifespan)


@app.get("/peers")
async def peers() -> list[str]:
    """Answers from the client's cache, which pushes keep up to date."""
    query = ListInstanceParam(service_name=SERVICE, healthy_only=True, subscribe=True)
    return sorted(f"{i.ip}:{i.port}" for i in await app.state.naming.list_instances(query))


if __name__ == "__main__":
    uvicorn.run(app, host=IP, port=PORT)
