import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * A provider and a subscriber of the service "orders", each with a connection of its own. Prints the usable instances
 * of each list that the subscriber gets. Arguments: the server, the provider's IP address and the password of shop.
 */
public class Orders {
  public static void main(String[] args) throws Exception {
    Properties settings = new Properties();
    settings.put("serverAddr", args[0]);
    settings.put("username", "shop");
    settings.put("password", args[2]);
    NacosFactory.createNamingService(settings).registerInstance("orders", args[1], 80);
    NacosFactory.createNamingService(settings).subscribe("orders", event -> print((NamingEvent) event));
    Thread.currentThread().join();
  }

  private static void print(NamingEvent event) {
    System.out.println("holds " + event.getInstances().stream()
        .filter(i -> i.isHealthy() && i.isEnabled()).map(i -> i.getIp()).collect(Collectors.joining(" ")));
  }
}
