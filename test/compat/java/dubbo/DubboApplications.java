import example.Greeter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.model.FrameworkModel;

/**
 * The provider and the consumer of examples/dubbo, as applications that keep running. Each has a framework
 * of its own, so they share no connection and no cache, and find each other only through the registry.
 */
final class DubboApplications implements Function<Agent.Request, Map<String, Object>> {
    private final Map<String, Greeter> consumers = new ConcurrentHashMap<>();

    @Override
    public Map<String, Object> apply(Agent.Request r) {
        switch (r.doing) {
            case "dubbo-provide":
                provide(r);
                return Agent.line();
            case "dubbo-consume":
                consumers.put(r.client, consume(r));
                return Agent.line();
            case "dubbo-call":
                return Agent.line("content", consumers.get(r.client).greet(r.client));
            default:
                throw new IllegalArgumentException("do " + r.doing + ": unknown");
        }
    }

    private static void provide(Agent.Request r) {
        ServiceConfig<Greeter> service = new ServiceConfig<>();
        service.setInterface(Greeter.class);
        service.setRef(name -> "hello " + name);
        application(r).protocol(new ProtocolConfig("dubbo", 20880)).service(service).start();
    }

    private static Greeter consume(Agent.Request r) {
        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        reference.setScope("remote");
        reference.setTimeout(10_000);
        application(r).reference(reference).start();
        return reference.get();
    }

    private static DubboBootstrap application(Agent.Request r) {
        ApplicationConfig application = new ApplicationConfig(r.client);
        application.setQosEnable(false);
        application.setRegisterMode("instance"); // consumers then depend on the mapping, which is a configuration
        RegistryConfig registry = new RegistryConfig("nacos://" + r.servers.replaceFirst(",", "?backup="));
        return DubboBootstrap.newInstance(new FrameworkModel()).application(application).registry(registry);
    }
}
