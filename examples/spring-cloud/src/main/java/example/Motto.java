package example;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows a property of the configuration greeter.properties, and follows its changes. */
@RefreshScope
@RestController
public class Motto {
  private final String motto;

  Motto(@Value("${greeter.motto:none}") String motto) {
    this.motto = motto;
  }

  @GetMapping("/motto")
  public String motto() {
    return motto;
  }
}
