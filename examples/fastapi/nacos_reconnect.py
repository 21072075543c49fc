"""Keeps nacos-sdk-python 2.0.11 and 3.2.0 registering and subscribing after reconnects. Import it once, at the start.

When the SDK replaces a connection, it cancels the calls on the old one. A background task that waits for such a
call takes that for its own cancellation, and ends for good. With this module the call fails like any other.
"""

import asyncio
from typing import Any

from v2.nacos.transport.grpc_connection import GrpcConnection

_sdk_request = GrpcConnection.request


async def _request(connection: GrpcConnection, *args: Any, **kwargs: Any) -> Any:
    call = asyncio.ensure_future(_sdk_request(connection, *args, **kwargs))
    try:
        await asyncio.wait([call])  # raises only if the caller itself is cancelled
    finally:
        call.cancel()
    # A late success must fail too, or the SDK would count it as a registration on the new connection.
    if connection.is_abandon():
        # Not a NacosException: the SDK would repeat the call at once, and could undo a later deregistration.
        raise ConnectionError("the SDK replaced its connection during the call")
    return call.result()


GrpcConnection.request = _request
