package example;

import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Registers itself as "greeter", greets, and shows the instances of that service. Nothing in it knows rollcall. */
@SpringBootApplication
@RestController
public class Greeter {
  private final DiscoveryClient discovery;

  Greeter(DiscoveryClient discovery) {
    this.discovery = discovery;
  }

  @GetMapping("/peers")
  List<String> peers() {
    return discovery.getInstances("greeter").stream().map(i -> i.getHost() + ":" + i.getPort()).sorted().toList();
  }

  @GetMapping("/greeting")
  String greeting(@Value("${server.port:8080}") int port) {
    return "hello from " + port;
  }

  public static void main(String[] args) {
    SpringApplication.run(Greeter.class, args);
  }
}
