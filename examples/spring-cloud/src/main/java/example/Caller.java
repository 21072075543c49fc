package example;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** The consumer, in the profile "caller": each request to /call is one call to some greeter. */
@Profile("caller")
@RestController
public class Caller {
  private final RestTemplate greeters;

  Caller(RestTemplate greeters) {
    this.greeters = greeters;
  }

  @GetMapping("/call")
  String call() {
    return greeters.getForObject("http://greeter/greeting", String.class);
  }

  @Profile("caller")
  @Configuration
  static class Clients {
    @Bean
    @LoadBalanced
    RestTemplate greeters() {
      return new RestTemplate();
    }
  }
}
