import com.alibaba.nacos.api.naming.pojo.Instance;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Lets the runner use the Java client: reads a request a line, in JSON, from its input, and
 * writes a line for each answer and for each callback to its output. The README of
 * test/compat has the requests.
 */
public final class Agent {
    /** An instance in requests, answers and events. */
    public static final class Host {
        public String ip;
        public int port;
        public double weight = 1;
        public String cluster = "";
        public boolean healthy = true;
        public boolean ephemeral = true;
        public Map<String, String> metadata = new HashMap<>();
    }

    /** What the runner wants done. */
    public static final class Request {
        public int id;
        @JsonProperty("do")
        public String doing;
        public String client;
        public String servers;
        public String namespace;
        public boolean tls;
        public String service;
        public String group;
        public List<Host> hosts = new ArrayList<>();
        public int page;
        public int size;
        public String dataId;
        public String content;
        public String md5;
        public String user;
        public String password;
        public String kind;
        public String version;
    }

    private static final ObjectMapper JSON =
            new ObjectMapper().configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false);

    // The client may print to the standard output; the lines must not be mixed with that.
    private static final PrintStream OUT = new PrintStream(System.out, false, StandardCharsets.UTF_8);

    private static final Function<Request, Map<String, Object>> DUBBO = optional("DubboApplications");
    private static final AiClients<?> AI = optional("Ai");

    private Agent() {
    }

    public static void main(String[] args) throws Exception {
        System.setOut(System.err);
        Clients clients = new Clients();
        Configs configs = new Configs();
        print(line("event", "ready", "names", clients.abilities()));
        ExecutorService running = Executors.newCachedThreadPool();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String text = in.readLine(); text != null; text = in.readLine()) {
            Request request = JSON.readValue(text, Request.class);
            running.submit(() -> answer(clients, configs, request));
        }
        System.exit(0); // nobody asks any more; the client has threads that go on for ever
    }

    private static void answer(Clients clients, Configs configs, Request request) {
        long began = micros();
        Map<String, Object> line;
        try {
            if (request.doing.startsWith("dubbo-")) {
                line = DUBBO.apply(request);
            } else if (request.doing.startsWith("ai-")) {
                line = AI.call(request);
            } else {
                line = request.doing.startsWith("config-") ? configs.call(request) : clients.call(request);
            }
        } catch (Exception | LinkageError e) {
            line = line("error", e.toString());
        }
        line.put("id", request.id);
        line.put("began", began);
        line.put("ended", micros());
        print(line);
    }

    /** A callback, as it comes. */
    static void event(Map<String, Object> line) {
        long now = micros();
        line.put("began", now);
        line.put("ended", now);
        print(line);
    }

    static void print(Map<String, Object> line) {
        try {
            String text = JSON.writeValueAsString(line);
            synchronized (OUT) {
                OUT.println(text);
                OUT.flush();
            }
        } catch (Exception e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    static Map<String, Object> line(Object... pairs) {
        Map<String, Object> line = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            line.put((String) pairs[i], pairs[i + 1]);
        }
        return line;
    }

    static Instance instance(Host host) {
        Instance i = new Instance();
        i.setIp(host.ip);
        i.setPort(host.port);
        i.setWeight(host.weight);
        i.setEphemeral(host.ephemeral);
        i.setMetadata(host.metadata);
        if (!host.cluster.isEmpty()) {
            i.setClusterName(host.cluster);
        }
        return i;
    }

    static List<Host> hosts(List<Instance> all) {
        List<Host> list = new ArrayList<>();
        for (Instance i : all) {
            Host host = new Host();
            host.ip = i.getIp();
            host.port = i.getPort();
            host.weight = i.getWeight();
            host.cluster = i.getClusterName();
            host.healthy = i.isHealthy();
            host.ephemeral = i.isEphemeral();
            host.metadata = i.getMetadata();
            list.add(host);
        }
        return list;
    }

    /** A class that is compiled only beside a client that has its feature, or null. */
    @SuppressWarnings("unchecked")
    static <T> T optional(String name) {
        try {
            return (T) Class.forName(name).getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static long micros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }
}
