import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractFuzzyWatchEventWatcher;
import com.alibaba.nacos.api.config.listener.ConfigFuzzyWatchChangeEvent;
import com.alibaba.nacos.api.exception.NacosException;
import java.util.function.BiConsumer;

/** Watches for configurations of a pattern, which clients can since 3.0. */
public final class ConfigFuzzyWatch implements BiConsumer<ConfigService, Agent.Request> {
    @Override
    public void accept(ConfigService configs, Agent.Request r) {
        try {
            configs.fuzzyWatch(r.dataId, r.group, new AbstractFuzzyWatchEventWatcher() {
                @Override
                public void onEvent(ConfigFuzzyWatchChangeEvent event) {
                    Agent.event(Agent.line("event", "fuzzy", "client", r.client, "group", event.getGroup(),
                            "dataId", event.getDataId(), "change", event.getChangedType(), "sync", event.getSyncType()));
                }
            });
        } catch (NacosException e) {
            throw new IllegalStateException(e);
        }
    }
}
