import com.alibaba.nacos.api.PropertyKeyConst;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.EventListener;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.ListView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** The naming clients of this process by name, and what they have subscribed to. */
final class Clients {
    private final Map<String, NamingService> open = new ConcurrentHashMap<>();
    private final Map<String, EventListener> listeners = new ConcurrentHashMap<>();
    private final BiConsumer<NamingService, Agent.Request> fuzzy = Agent.optional("FuzzyWatch");

    List<String> abilities() {
        List<String> names = new ArrayList<>(List.of("batch", "unbatch", "persistent"));
        if (fuzzy != null) {
            names.add("fuzzy");
        }
        if (Configs.canSwap()) {
            names.add("swap");
        }
        return names;
    }

    /** Carries one request out; blocks as long as the client does. */
    Map<String, Object> call(Agent.Request r) throws Exception {
        if (r.doing.equals("open")) {
            open.put(r.client, NamingFactory.createNamingService(properties(r)));
            return Agent.line();
        }
        NamingService naming = open.get(r.client);
        if (naming == null) {
            throw new IllegalArgumentException("no client " + r.client);
        }
        switch (r.doing) {
            case "query":
                return Agent.line("hosts", Agent.hosts(naming.getAllInstances(r.service, r.group, false)));
            case "lookup":
                return Agent.line("hosts", Agent.hosts(naming.getAllInstances(r.service, r.group)));
            case "cached":
                return Agent.line("hosts", Agent.hosts(Cache.instances(naming, r.group, r.service)));
            case "list":
                ListView<String> all = naming.getServicesOfServer(r.page, r.size, r.group);
                return Agent.line("names", all.getData(), "count", all.getCount());
            default:
                change(naming, r);
                return Agent.line();
        }
    }

    private void change(NamingService naming, Agent.Request r) throws Exception {
        switch (r.doing) {
            case "close":
                naming.shutDown();
                return;
            case "register":
                naming.registerInstance(r.service, r.group, Agent.instance(r.hosts.get(0)));
                return;
            case "deregister":
                naming.deregisterInstance(r.service, r.group, Agent.instance(r.hosts.get(0)));
                return;
            case "batch":
                naming.batchRegisterInstance(r.service, r.group, instances(r));
                return;
            case "unbatch":
                naming.batchDeregisterInstance(r.service, r.group, instances(r));
                return;
            case "subscribe":
                naming.subscribe(r.service, r.group, listener(r));
                return;
            case "unsubscribe":
                naming.unsubscribe(r.service, r.group, listener(r));
                return;
            case "fuzzy":
                fuzzy.accept(naming, r);
                return;
            default:
                throw new IllegalArgumentException("do " + r.doing + ": unknown");
        }
    }

    static Properties properties(Agent.Request r) {
        Properties properties = new Properties();
        if (System.getenv("AGENT_ACCESS_KEY") != null) {
            properties.put(PropertyKeyConst.ACCESS_KEY, System.getenv("AGENT_ACCESS_KEY"));
            properties.put(PropertyKeyConst.SECRET_KEY, System.getenv("AGENT_SECRET_KEY"));
        }
        if (r.servers.startsWith("endpoint=")) {
            properties.put(PropertyKeyConst.ENDPOINT, r.servers.substring("endpoint=".length()));
        } else {
            properties.put(PropertyKeyConst.SERVER_ADDR, r.servers);
        }
        if (r.namespace != null) {
            properties.put(PropertyKeyConst.NAMESPACE, r.namespace);
        }
        if (r.user != null) {
            properties.put(PropertyKeyConst.USERNAME, r.user);
            properties.put(PropertyKeyConst.PASSWORD, r.password);
        }
        if (r.tls) {
            properties.put("nacos.remote.client.rpc.tls.enable", "true");
            properties.put("nacos.remote.client.rpc.tls.trustAll", "false");
            properties.put("nacos.remote.client.rpc.tls.trustCollectionChainPath", "file:ca.pem");
        }
        return properties;
    }

    private EventListener listener(Agent.Request r) {
        return listeners.computeIfAbsent(r.client + "@@" + r.group + "@@" + r.service, key -> event ->
                Agent.event(Agent.line("event", "push", "client", r.client, "group", r.group, "service", r.service,
                        "hosts", Agent.hosts(((NamingEvent) event).getInstances()))));
    }

    private static List<Instance> instances(Agent.Request r) {
        List<Instance> list = new ArrayList<>();
        for (Agent.Host host : r.hosts) {
            list.add(Agent.instance(host));
        }
        return list;
    }
}
