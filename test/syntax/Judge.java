import com.alibaba.cloud.nacos.parser.NacosDataParserHandler;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Loads contents as Spring Cloud Alibaba does, with YamlPropertySourceLoader, PropertiesPropertySourceLoader,
 * NacosJsonPropertySourceLoader or NacosXmlPropertySourceLoader. Reads lines of "EXTENSION BASE64", and writes for
 * each "loads" or "fails REASON".
 */
public class Judge {
  public static void main(String[] args) throws Exception {
    NacosDataParserHandler loaders = NacosDataParserHandler.getInstance();
    System.setErr(new PrintStream(OutputStream.nullOutputStream())); // the XML parser prints each error
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    for (String line; (line = in.readLine()) != null; ) {
      String[] fields = line.split(" ", 2);
      String content = new String(Base64.getDecoder().decode(fields[1]), StandardCharsets.UTF_8);
      try {
        loaders.parseNacosData("sample." + fields[0], content, fields[0]);
        System.out.println("loads");
      } catch (Exception | StackOverflowError e) {
        System.out.println("fails " + e.toString().replaceAll("\\s+", " "));
      }
    }
  }
}
