import com.alibaba.nacos.api.config.ConfigFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** The configuration clients of this process by name. */
final class Configs {
    private static final long READ_TIMEOUT_MS = 10_000;

    private final Map<String, ConfigService> open = new ConcurrentHashMap<>();
    private final BiConsumer<ConfigService, Agent.Request> fuzzy = Agent.optional("ConfigFuzzyWatch");

    static boolean canSwap() {
        return Arrays.stream(ConfigService.class.getMethods()).anyMatch(m -> m.getName().equals("publishConfigCas"));
    }

    /** Carries one request out; blocks as long as the client does. */
    Map<String, Object> call(Agent.Request r) throws Exception {
        if (r.doing.equals("config-open")) {
            open.put(r.client, ConfigFactory.createConfigService(Clients.properties(r)));
            return Agent.line();
        }
        ConfigService configs = open.get(r.client);
        if (configs == null) {
            throw new IllegalArgumentException("no client " + r.client);
        }
        switch (r.doing) {
            case "config-publish":
                return done(r.md5 == null ? configs.publishConfig(r.dataId, r.group, r.content)
                        : configs.publishConfigCas(r.dataId, r.group, r.content, r.md5));
            case "config-remove":
                return done(configs.removeConfig(r.dataId, r.group));
            case "config-read":
                return Agent.line("content", configs.getConfig(r.dataId, r.group, READ_TIMEOUT_MS));
            case "config-listen":
                configs.addListener(r.dataId, r.group, new AbstractListener() {
                    @Override
                    public void receiveConfigInfo(String content) {
                        Agent.event(Agent.line("event", "config", "client", r.client, "group", r.group, "dataId", r.dataId, "content", content));
                    }
                });
                return Agent.line();
            case "config-fuzzy":
                fuzzy.accept(configs, r);
                return Agent.line();
            default:
                throw new IllegalArgumentException("do " + r.doing + ": unknown");
        }
    }

    private static Map<String, Object> done(boolean accepted) {
        return accepted ? Agent.line() : Agent.line("error", "refused");
    }
}
