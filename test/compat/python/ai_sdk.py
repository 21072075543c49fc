"""The MCP servers and agent cards of nacos-sdk-python 3, for `agent.py ai_sdk`."""

import logging

from a2a.types import AgentCapabilities, AgentCard, AgentSkill
from v2.nacos.ai.model import ai_param as param
from v2.nacos.ai.model.mcp import mcp
from v2.nacos.ai.model.mcp.registry import ServerVersionDetail
from v2.nacos.ai.nacos_ai_service import NacosAIService

HANDSHAKE_FAILURES = ("Waiting for server abilities timeout", "Client don't receive server abilities")


class Ai:
    """The AI clients of this process by name, and what their subscriptions last delivered."""

    def __init__(self, settings):
        self.settings = settings
        self.clients = {}
        self.held = {}
        self.failed_handshakes = 0
        for logger in ("naming", "ai"):
            logging.getLogger(logger).addFilter(self.count)

    def count(self, record):
        self.failed_handshakes += str(record.msg).startswith(HANDSHAKE_FAILURES)
        return True

    async def call(self, request):
        do = request["do"]
        if do == "ai-handshakes":
            return {"count": self.failed_handshakes}
        if do == "ai-open":
            self.clients[request["client"]] = await NacosAIService.create_ai_service(self.settings(request))
            return {}
        client, kind = self.clients[request["client"]], {"mcp": Servers, "a2a": Agents}[request["kind"]]
        name, version = request["service"], request.get("version")
        if do == "ai-provide":
            await kind.provide(client, name, version, request["hosts"][0])
            return {}
        if do == "ai-query":
            return kind.found(await kind.query(client, name, version))
        if do != "ai-held":
            raise ValueError(f"do {do!r}: unknown")
        key = (client, kind, name, version)

        async def called_back(*args):
            self.held[key] = args[-1]

        if key not in self.held:
            self.held.setdefault(key, await kind.subscribe(client, name, version, called_back))
        return kind.found(self.held[key])


class Servers:
    @staticmethod
    async def provide(client, name, version, host):
        server = mcp.McpServerBasicInfo(
            name=name,
            description="Greets people",
            protocol="mcp-streamable",
            versionDetail=ServerVersionDetail(version=version, is_latest=True),
            remoteServerConfig=mcp.McpServerRemoteServiceConfig(exportPath="/mcp"),
        )
        tools = mcp.McpToolSpecification(tools=[mcp.McpTool(name="greet", description="Greets", inputSchema={"type": "object"})])
        await client.release_mcp_server(param.ReleaseMcpServerParam(server_spec=server, tool_spec=tools))
        await client.register_mcp_server_endpoint(
            param.RegisterMcpServerEndpointParam(mcp_name=name, version=version, address=host["ip"], port=host["port"])
        )

    @staticmethod
    def query(client, name, version):
        return client.get_mcp_server(param.GetMcpServerParam(mcp_name=name, version=version))

    @staticmethod
    def subscribe(client, name, version, callback):
        return client.subscribe_mcp_server(param.SubscribeMcpServerParam(mcp_name=name, version=version, subscribe_callback=callback))

    @staticmethod
    def found(server):
        return {
            "version": server.versionDetail.version,
            "names": [tool.name for tool in server.toolSpec.tools],
            "urls": [f"http://{e.address}:{e.port}{e.path}" for e in server.backendEndpoints or []],
        }


class Agents:
    @staticmethod
    async def provide(client, name, version, host):
        card = AgentCard(
            name=name,
            version=version,
            description="Greets people",
            url="http://127.0.0.1:1/released",
            # AgentScope cannot read a card that lacks one of these four flags.
            capabilities=AgentCapabilities(streaming=False, push_notifications=False, state_transition_history=False),
            supports_authenticated_extended_card=False,
            default_input_modes=["text"],
            default_output_modes=["text"],
            skills=[AgentSkill(id="greet", name="greet", description="Greets", tags=[])],
        )
        await client.release_agent_card(param.ReleaseAgentCardParam(agent_card=card, set_as_latest=True))
        await client.register_agent_endpoint(
            param.RegisterAgentEndpointParam(agent_name=name, version=version, address=host["ip"], port=host["port"], path="/a2a")
        )

    @staticmethod
    def query(client, name, version):
        return client.get_agent_card(param.GetAgentCardParam(agent_name=name, version=version))

    @staticmethod
    def subscribe(client, name, version, callback):
        return client.subscribe_agent_card(param.SubscribeAgentCardParam(agent_name=name, version=version, subscribe_callback=callback))

    @staticmethod
    def found(card):
        return {
            "version": card.version,
            "names": [skill.name for skill in card.skills],
            "urls": [card.url, *(i.url for i in card.additional_interfaces or [])],
        }
