package dev.natsbroker.broker.client;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.runtime.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A broker with JetStream in a process of its own, to be killed. */
final class BrokerProcess implements AutoCloseable {
    private static final String READY = "READY ";
    private static final String THREADS = "test.threads";
    private static final String IN_CLUSTER = "--cluster";

    private static final String CONFIGURED = "--configuration=";

    private final Process process;
    private final int port;
    private final int mqttPort;
    private final int clusterPort;

    private BrokerProcess(Process process, int port, int mqttPort, int clusterPort) {
        this.clusterPort = clusterPort;
        this.mqttPort = mqttPort;
        this.process = process;
        this.port = port;
    }

    /** Starts one on the files in {@code store}, and waits until it serves. */
    static BrokerProcess start(Path store) throws IOException {
        return start(store, "-XX:TieredStopAtLevel=1");
    }

    /** The same with an option for its JVM. */
    static BrokerProcess start(Path store, String option) throws IOException {
        return launch(store.toString(), option);
    }

    /** Starts one of the cluster {@code C}, without JetStream, which ends if it runs out of heap. */
    static BrokerProcess startInCluster(String option) throws IOException {
        return launch(IN_CLUSTER, option, "env", "JDK_JAVA_OPTIONS=-XX:+ExitOnOutOfMemoryError");
    }

    /** Starts one from the text of a configuration, which ends if it runs out of this heap. */
    static BrokerProcess startWithHeap(String configuration, String heap) throws IOException {
        return startWithHeap(configuration, heap, 0);
    }

    /** The same with this many event loops; 0 for the default. */
    static BrokerProcess startWithHeap(String configuration, String heap, int loops) throws IOException {
        return launch(
                CONFIGURED + configuration,
                "-Xmx" + heap,
                "env",
                "JDK_JAVA_OPTIONS=-XX:+ExitOnOutOfMemoryError -XX:TieredStopAtLevel=1 -D" + THREADS + "=" + loops);
    }

    /** Starts one with so many event loops and lanes, which ends if it runs out of this heap. */
    static BrokerProcess startWithThreads(Path store, int threads, String heap) throws IOException {
        return launch(
                store.toString(),
                "-Xmx" + heap,
                "env",
                "JDK_JAVA_OPTIONS=-XX:+ExitOnOutOfMemoryError -XX:TieredStopAtLevel=1 -D" + THREADS + "=" + threads);
    }

    /** Starts one that may have only so many files and sockets open. */
    static BrokerProcess startWithDescriptors(Path store, int limit) throws IOException {
        return launch(
                store.toString(),
                "-XX:TieredStopAtLevel=1",
                "sh",
                "-c",
                "ulimit -n " + limit + " && exec \"$@\"",
                "sh");
    }

    private static BrokerProcess launch(String argument, String option, String... wrapper) throws IOException {
        List<String> command = new ArrayList<>(List.of(wrapper));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                option,
                "-cp",
                System.getProperty("java.class.path"),
                BrokerProcess.class.getName(),
                argument));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(READY)) {
                String[] words = line.split(" ", -1);
                return new BrokerProcess(
                        process, Integer.parseInt(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3]));
            }
        }
        throw new IOException(
                "The broker has ended with " + process.onExit().join().exitValue());
    }

    /** What the process does. */
    public static void main(String[] arguments) throws InterruptedException {
        boolean isInCluster = arguments[0].equals(IN_CLUSTER);
        var options = BrokerOptions.builder().host("127.0.0.1").port(0);
        if (isInCluster) {
            options.cluster(cluster -> cluster.name("C").host("127.0.0.1").port(-1));
        } else if (arguments[0].startsWith(CONFIGURED)) {
            options = ConfigLoader.ofProcess(MappingCheck.NONE)
                    .loadText(arguments[0].substring(CONFIGURED.length()), options.build())
                    .options()
                    .toBuilder()
                    .engine(engine -> engine.eventLoops(Integer.getInteger(THREADS, 0)));
        } else {
            int threads = Integer.getInteger(THREADS, 0);
            options.engine(engine -> engine.eventLoops(threads))
                    .jetStream(js -> js.enabled(true)
                            .storeDirectory(Path.of(arguments[0]))
                            .lanes(threads));
        }
        NatsBroker broker = NatsBroker.start(options.build());
        System.out.println(READY + broker.clientUri().getPort() + " "
                + (arguments[0].startsWith(CONFIGURED) ? broker.mqttPort() : 0) + " "
                + (isInCluster ? broker.clusterUri().getPort() : 0));
        broker.awaitStopped(null);
    }

    int port() {
        return port;
    }

    int mqttPort() {
        return mqttPort;
    }

    int clusterPort() {
        return clusterPort;
    }

    String uri() {
        return "nats://127.0.0.1:" + port;
    }

    /** Ends it as {@code kill -9} does, and waits for that. */
    void kill() {
        process.destroyForcibly();
        try {
            if (!process.waitFor(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("The broker cannot be killed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new IOException(e));
        }
    }

    @Override
    public void close() {
        kill();
    }
}
