import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Properties;

/**
 * An application with the unmodified SDK. It follows the service and the configuration that have its name, and prints
 * what it is told. For each line N of its input it registers port N and publishes the content N.
 */
public class ProxiedClient {
  public static void main(String[] args) throws Exception {
    String name = args[0];
    Properties settings = new Properties();
    settings.put("serverAddr", args[1]);
    settings.put("contextPath", args[2]);
    settings.put("username", args[3]);
    settings.put("password", System.getenv("PASSWORD"));
    NamingService naming = NacosFactory.createNamingService(settings);
    ConfigService configs = NacosFactory.createConfigService(settings);
    naming.subscribe(name, event -> ((NamingEvent) event).getInstances().forEach(i -> System.out.println("port " + i.getPort())));
    configs.addListener(name, "DEFAULT_GROUP", new AbstractListener() {
      @Override
      public void receiveConfigInfo(String content) {
        System.out.println("content " + content);
      }
    });
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      naming.registerInstance(name, "127.0.7.3", Integer.parseInt(line));
      System.out.println("published " + configs.publishConfig(name, "DEFAULT_GROUP", line));
    }
    System.exit(0);
  }
}
