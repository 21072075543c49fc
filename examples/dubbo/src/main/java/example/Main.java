package example;

import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Runs as "provider" until it is stopped, or as "consumer" for one call. */
public class Main {
  public static void main(String[] args) {
    switch (args.length == 1 ? args[0] : "") {
      case "provider" -> provide();
      case "consumer" -> consume();
      default -> throw new IllegalArgumentException("usage: example.Main provider|consumer");
    }
  }

  static DubboBootstrap application(String name) {
    var registry = new RegistryConfig("nacos://" + System.getenv().getOrDefault("REGISTRY", "127.0.0.1:8848"));
    var application = new ApplicationConfig(name);
    application.setQosEnable(false);
    return DubboBootstrap.getInstance().application(application).registry(registry);
  }

  static void provide() {
    var service = new ServiceConfig<Greeter>();
    service.setInterface(Greeter.class);
    service.setRef(name -> "hello " + name + " from dubbo");
    application("dubbo-greeter").protocol(new ProtocolConfig("dubbo", -1)).service(service).start().await();
  }

  static void consume() {
    var reference = new ReferenceConfig<Greeter>();
    reference.setInterface(Greeter.class);
    reference.setTimeout(10_000);
    application("dubbo-caller").reference(reference).start();
    System.out.println(reference.get().greet("world"));
    System.exit(0);
  }
}
