package example;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A rollcall for one test class, on free ports of loopback. */
final class Rollcall implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("node is ready: console=http://([^/]+)/");

    private final CompletableFuture<String> address = new CompletableFuture<>();
    private final Process process;

    /** Returns once the node serves the seed: a folder, a zip or a SQL dump. */
    Rollcall(String seed) throws Exception {
        String binary = System.getenv().getOrDefault("ROLLCALL", "rollcall");
        process = new ProcessBuilder(binary, "serve", "--dev", "--http-addr", ":0", "--seed", seed)
                .redirectErrorStream(true).start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        Thread reader = new Thread(this::readLog);
        reader.setDaemon(true);
        reader.start();
        address.get(1, TimeUnit.MINUTES);
    }

    /** The value for serverAddr. */
    String address() {
        return address.join();
    }

    /** Reads to the end, since a full pipe would block the node. */
    private void readLog() {
        try (BufferedReader log = process.inputReader()) {
            for (String line; (line = log.readLine()) != null; ) {
                System.err.println(line);
                Matcher ready = READY.matcher(line);
                if (ready.find()) {
                    address.complete(ready.group(1));
                }
            }
            address.completeExceptionally(new IOException("rollcall ended before it was ready: see its output"));
        } catch (IOException e) {
            address.completeExceptionally(e);
        }
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }
}
