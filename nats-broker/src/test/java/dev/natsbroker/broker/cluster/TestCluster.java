package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Brokers in this JVM that belong to one cluster; each of them knows the first one only. */
final class TestCluster implements AutoCloseable {
    private final List<NatsBroker> servers = new ArrayList<>();

    private final String conf;

    private TestCluster(String conf) {
        this.conf = conf;
    }

    /** Starts {@code count} servers S1, S2 and so on, which all are connected to each other then. */
    static TestCluster start(int count) {
        return startWith(count, "");
    }

    /** The same with further lines of the block {@code cluster}. */
    static TestCluster startWith(int count, String block) {
        return startWith(count, block, "");
    }

    /** The same with further lines of nats.conf. */
    static TestCluster startWith(int count, String block, String conf) {
        TestCluster cluster = new TestCluster(conf);
        for (int i = 0; i < count; i++) {
            cluster.add(block);
        }
        cluster.awaitConnected();
        return cluster;
    }

    /**
     * Starts one more server.
     *
     * @param block further lines of the block {@code cluster}
     */
    NatsBroker add(String block) {
        String routes = servers.isEmpty() ? "" : "routes: [\"" + servers.get(0).clusterUri() + "\"]";
        String text = """
                server_name: S%d
                listen: "127.0.0.1:-1"
                cluster {
                  name: C1
                  listen: "127.0.0.1:-1"
                  %s
                  %s
                }
                %s
                """.formatted(servers.size() + 1, routes, block, conf);
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.defaults())
                .options();
        NatsBroker server = NatsBroker.builder().options(options).start();
        servers.add(server);
        return server;
    }

    /** Waits until each server is connected to all others, with all connections of the pool and that of the system account. */
    void awaitConnected() {
        for (NatsBroker server : servers) {
            int others = (int) servers.stream().filter(each -> isRunning(each)).count() - 1;
            ClusterOptions options = server.options().cluster();
            int each = options.poolSize() + options.accounts().size() + 1;
            Await.until(
                    "routes of " + server.view().serverName(),
                    () -> !isRunning(server) || hasAnsweredRoutes(server, others * each));
        }
    }

    /** A route is listed before anything has crossed it. The answer to its first PING follows all interest that the other server had. */
    private static boolean hasAnsweredRoutes(NatsBroker server, int count) {
        List<RouteFigures> routes = routes(server);
        return routes.size() == count
                && routes.stream().allMatch(route -> route.connection().rttNanos() > 0);
    }

    private static boolean isRunning(NatsBroker server) {
        return server.view().isRunning();
    }

    static List<RouteFigures> routes(NatsBroker server) {
        ServersView view = Objects.requireNonNull(server.view().servers());
        return view.routes(true);
    }

    NatsBroker get(int index) {
        return servers.get(index);
    }

    /** A client of one of the servers that wants no news of the cluster. */
    RawClient connect(int index) {
        return RawClient.connect(servers.get(index).port()).answeringPings();
    }

    /** A client of one of the servers with this user, whose password is the same. */
    RawClient connect(int index, String user) {
        return RawClient.connect(
                        servers.get(index).port(),
                        "\"headers\":true",
                        "\"user\":\"" + user + "\",\"pass\":\"" + user + "\"")
                .answeringPings();
    }

    /** A client that gets news of the cluster; the first INFO that follows its PING is read. */
    RawClient connectWithNews(int index) {
        RawClient client = RawClient.connect(servers.get(index).port(), "\"protocol\":1")
                .answeringPings()
                .send("PING\r\n")
                .expect("PONG\r\n");
        client.readInfo();
        return client;
    }

    /** Waits until what {@code server} has to know of others has arrived there: so many subscriptions of clients. */
    void awaitInterest(int server, int count) {
        Await.until(
                count + " subscriptions from elsewhere at S" + (server + 1),
                () -> routes(servers.get(server)).stream()
                                .flatMap(route -> route.connection().subscriptions().stream())
                                .filter(subscription -> !subscription.subject().startsWith("$"))
                                .count()
                        == count);
    }

    @Override
    public void close() {
        servers.forEach(NatsBroker::stop);
    }
}
