package example;

import com.alibaba.csp.sentinel.SphO;
import com.alibaba.csp.sentinel.datasource.nacos.NacosDataSource;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRule;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRuleManager;
import com.alibaba.fastjson.JSON;
import java.util.List;

/** Calls the resource "greet" twice a second under the rules in flow-rules.json, and prints each outcome. */
public class Main {
  public static void main(String[] args) throws InterruptedException {
    var rules = new NacosDataSource<List<FlowRule>>(System.getenv().getOrDefault("REGISTRY", "127.0.0.1:8848"),
        "DEFAULT_GROUP", "flow-rules.json", text -> JSON.parseArray(text, FlowRule.class));
    FlowRuleManager.register2Property(rules.getProperty());
    while (true) {
      if (SphO.entry("greet")) {
        System.out.println("passed");
        SphO.exit();
      } else {
        System.out.println("blocked");
      }
      Thread.sleep(500);
    }
  }
}
