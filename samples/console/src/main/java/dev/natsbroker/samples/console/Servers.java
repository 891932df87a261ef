package dev.natsbroker.samples.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.FileSystemUtils;

/** The JetStream cluster "east", a gateway to the cluster "west", and a leaf node, all on 127.0.0.1. */
final class Servers implements AutoCloseable {
    private final Map<String, NatsBroker> brokers = new LinkedHashMap<>();
    private final String accounts = new ClassPathResource("accounts.conf").getContentAsString(UTF_8);
    private final Path store = Files.createTempDirectory("nats-console-sample");
    private final int consolePort;

    Servers(int consolePort) throws IOException {
        this.consolePort = consolePort == 0 ? freePort() : consolePort;
    }

    void start() throws IOException {
        startEast();
        startWest("west-1", "");
        startWest("west-2", "'" + broker("west-1").clusterUri() + "'");
        startLeafNode();
    }

    URI consoleUri() {
        return URI.create("http://127.0.0.1:" + consolePort + "/");
    }

    URI clientUri(String server) {
        return broker(server).clientUri();
    }

    private void startEast() throws IOException {
        List<Integer> ports = List.of(freePort(), freePort(), freePort());
        String routes =
                ports.stream().map(port -> "'nats://127.0.0.1:" + port + "'").collect(joining(", "));
        for (int i = 0; i < ports.size(); i++) {
            String name = "east-" + (i + 1);
            String console = i == 0 ? "console { listen: '127.0.0.1:" + consolePort + "' }" : "";
            startServer(name, """
                    jetstream { store_dir: '%s', max_file_store: 1GB, max_memory_store: 64MB }
                    cluster { name: east, listen: '127.0.0.1:%d', routes: [%s] }
                    gateway { name: east, listen: '127.0.0.1:-1' }
                    leafnodes { listen: '127.0.0.1:-1' }
                    %s
                    """.formatted(store.resolve(name), ports.get(i), routes, console));
        }
    }

    private void startWest(String name, String routes) {
        startServer(name, """
                cluster { name: west, listen: '127.0.0.1:-1', routes: [%s] }
                gateway { name: west, listen: '127.0.0.1:-1', gateways: [{ name: east, url: '%s' }] }
                """.formatted(routes, broker("east-1").gatewayUri()));
    }

    private void startLeafNode() {
        startServer("warehouse", """
                leafnodes { remotes: [
                  { url: 'nats://app:app@127.0.0.1:%1$d', account: SHOP }
                  { url: 'nats://admin:admin@127.0.0.1:%1$d', account: SYS }
                ] }
                """.formatted(
                        requireNonNull(broker("east-3").leafNodeUri()).getPort()));
    }

    private void startServer(String name, String config) {
        String text = "server_name: " + name + "\nlisten: '127.0.0.1:-1'\n" + config + accounts;
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.builder().build())
                .options();
        brokers.put(name, NatsBroker.start(options));
    }

    private NatsBroker broker(String name) {
        return requireNonNull(brokers.get(name), name);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public void close() throws IOException {
        brokers.values().forEach(NatsBroker::close);
        FileSystemUtils.deleteRecursively(store);
    }
}
