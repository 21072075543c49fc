import com.alibaba.nacos.api.ai.AiFactory;
import com.alibaba.nacos.api.ai.AiService;
import com.alibaba.nacos.api.ai.model.mcp.McpServerBasicInfo;
import com.alibaba.nacos.api.ai.model.mcp.registry.ServerVersionDetail;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.exception.runtime.NacosRuntimeException;
import com.alibaba.nacos.api.lock.LockService;
import com.alibaba.nacos.api.lock.NacosLockFactory;
import com.alibaba.nacos.api.lock.model.LockInstance;
import java.util.Properties;

/** Calls the features of Nacos 3 that rollcall lacks. Each call must fail with 501 and name the cause. */
public final class Unserved {
    private interface Call {
        void run() throws NacosException;
    }

    private static boolean failed;

    public static void main(String[] args) throws NacosException {
        Properties properties = new Properties();
        properties.put("serverAddr", args[0]);
        LockService locks = NacosLockFactory.createLockService(properties);
        AiService ai = AiFactory.createAiService(properties);
        properties.put("nacosAiTransportMode", "http");
        AiService overHttp = AiFactory.createAiService(properties);
        // A client that has given up its connection reports that in the next calls.
        for (int round = 0; round < 2; round++) {
            refused("lock", "not support", () -> locks.lock(new LockInstance("key", 1000L, "NACOS_LOCK")));
            refused("prompt", "no AI registry", () -> ai.getPrompt("greeting"));
            refused("MCP release", "not support mcp", () -> ai.releaseMcpServer(mcpServer(), null));
            refused("MCP query", "not support mcp", () -> ai.getMcpServer("tools"));
            refused("MCP endpoint", "not support mcp", () -> ai.registerMcpServerEndpoint("tools", "127.0.0.1", 80));
            refused("agent card", "not support agent", () -> ai.getAgentCard("planner"));
            refused("agent endpoint", "not support agent", () -> ai.registerAgentEndpoint("planner", "1", "127.0.0.1", 80));
            refused("prompt over HTTP", "no AI registry", () -> overHttp.getPrompt("greeting"));
            refused("skill", "no AI registry", () -> ai.downloadSkillZip("search"));
        }
        System.exit(failed ? 1 : 0);
    }

    private static McpServerBasicInfo mcpServer() {
        ServerVersionDetail version = new ServerVersionDetail();
        version.setVersion("1.0.0");
        McpServerBasicInfo server = new McpServerBasicInfo();
        server.setName("tools");
        server.setVersionDetail(version);
        return server;
    }

    private static void refused(String name, String words, Call call) {
        String outcome = "succeeded";
        try {
            call.run();
        } catch (NacosException e) {
            outcome = e.getErrCode() + " " + e.getMessage();
        } catch (NacosRuntimeException e) {
            outcome = e.getErrCode() + " " + e.getMessage();
        }
        boolean clear = outcome.startsWith("501 ") && outcome.contains(words);
        failed |= !clear;
        System.out.println((clear ? "ok " : "FAIL ") + name + ": " + outcome);
    }
}
