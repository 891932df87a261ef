package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Servers with a stream at one place and its user at another, drawn from a seed. The account OWNER has the stream; the user is of that account,
 * or of GUEST, which imports from it.
 */
final class Installation implements AutoCloseable {
    /** Where the user is, seen from the stream. */
    enum Layout {
        SAME_SERVER(false),
        SAME_CLUSTER(false),
        SERVER_WITHOUT_JETSTREAM(false),
        BEHIND_GATEWAY(false),
        AT_LEAF_NODE(true),
        AT_HUB(true),
        AT_OTHER_LEAF_NODE(true),
        BEHIND_GATEWAY_OF_HUB(true),
        AT_HUB_WITH_DEFAULT_DOMAIN(true);

        final boolean crossesLeafNodes;

        Layout(boolean crossesLeafNodes) {
            this.crossesLeafNodes = crossesLeafNodes;
        }
    }

    /**
     * What is drawn.
     *
     * @param imports whether the user is of GUEST
     * @param guestHasJetStream if so, the API is imported under a prefix
     * @param maps whether the user publishes to subjects that are mapped to those of the stream
     * @param restricts whether users have permissions
     * @param sharesAtUser at which end of a leaf node connection imports and mappings are configured
     * @param isClustered whether the stream's hub is a cluster
     */
    record Plan(
            Layout layout,
            boolean imports,
            boolean guestHasJetStream,
            boolean maps,
            boolean restricts,
            boolean sharesAtUser,
            boolean isClustered) {
        /** Successive seeds go through all layouts. */
        static Plan of(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            return new Plan(
                    Layout.values()[Math.floorMod(seed, Layout.values().length)],
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean());
        }
    }

    private enum Side {
        STREAM,
        BETWEEN,
        USER
    }

    private static final String HOME = "home";
    private static final String AWAY = "away";
    private static final String ACCEPTS_LEAF_NODES = "leafnodes { listen: \"127.0.0.1:-1\" }\n";

    private final Plan plan;
    private final Function<String, TestServer> launcher;
    private final Path folder;
    private final List<TestServer> servers = new ArrayList<>();
    /** nats-server wants a route on the first server of a cluster, too: it leads to a port that says nothing. */
    private final ServerSocket nobody = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());

    private @Nullable TestServer ofStream;
    private @Nullable TestServer ofUser;
    private int replicas = 1;

    Installation(Plan plan, Function<String, TestServer> launcher, Path folder) throws IOException {
        this.plan = plan;
        this.launcher = launcher;
        this.folder = folder;
    }

    void start() {
        switch (plan.layout) {
            case SAME_SERVER -> {
                ofStream = server(Side.STREAM, HOME, "");
                ofUser = ofStream;
            }
            case SAME_CLUSTER -> ofUser = homeCluster(3, "");
            case SERVER_WITHOUT_JETSTREAM ->
                ofUser = server(Side.USER, null, clusterWith(homeCluster(2, "").clusterPort()));
            case BEHIND_GATEWAY -> ofUser = server(Side.USER, null, gatewayTo(homeCluster(2, gateway("east", ""))));
            case AT_LEAF_NODE -> ofUser = server(Side.USER, AWAY, leafNodeOf(homeHub()));
            case AT_HUB -> {
                ofUser = server(Side.USER, AWAY, ACCEPTS_LEAF_NODES);
                ofStream = server(Side.STREAM, HOME, leafNodeOf(ofUser));
            }
            case AT_OTHER_LEAF_NODE -> {
                TestServer hub = server(Side.BETWEEN, null, ACCEPTS_LEAF_NODES);
                ofStream = server(Side.STREAM, HOME, leafNodeOf(hub));
                ofUser = server(Side.USER, AWAY, leafNodeOf(hub));
            }
            case BEHIND_GATEWAY_OF_HUB -> {
                TestServer hub = server(Side.USER, null, ACCEPTS_LEAF_NODES + gateway("east", ""));
                ofStream = server(Side.STREAM, HOME, leafNodeOf(hub));
                ofUser = server(Side.USER, null, gatewayTo(hub));
            }
            case AT_HUB_WITH_DEFAULT_DOMAIN -> {
                ofUser = server(Side.USER, null, ACCEPTS_LEAF_NODES + "default_js_domain { OWNER: home }\n");
                ofStream = server(Side.STREAM, HOME, leafNodeOf(ofUser));
            }
        }
    }

    // ---- what the user has to know ----

    /** The prefix of the API that has the stream. */
    String api() {
        if (!plan.imports) {
            return apiOfOwner(Side.USER);
        }
        return plan.guestHasJetStream || plan.layout.crossesLeafNodes ? "owner.API" : "$JS.API";
    }

    /** What stands before {@code $KV} in the subjects of keys. */
    String keyPrefix() {
        return plan.imports ? "keys." : keyPrefixOfOwner(Side.USER);
    }

    /** The first token of the subjects that the user publishes to. */
    String inlet() {
        return plan.maps ? "in" : "events";
    }

    /** Whether the user can have streams of its own. */
    boolean userHasJetStream() {
        boolean isReached =
                plan.layout != Layout.BEHIND_GATEWAY_OF_HUB && plan.layout != Layout.AT_HUB_WITH_DEFAULT_DOMAIN;
        return isReached && (!plan.imports || plan.guestHasJetStream);
    }

    /** Whether those are in another account or domain than the stream. */
    boolean isExternal() {
        return plan.imports || plan.layout.crossesLeafNodes;
    }

    int replicas() {
        return replicas;
    }

    Connection connectOwner() throws IOException, InterruptedException {
        return connect(Objects.requireNonNull(ofStream), "owner");
    }

    Connection connectUser() throws IOException, InterruptedException {
        return connect(Objects.requireNonNull(ofUser), plan.imports ? "guest" : "colleague");
    }

    private static Connection connect(TestServer server, String user) throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + server.port())
                .userInfo(user, user)
                .connectionTimeout(Await.LIMIT)
                .noReconnect()
                .errorListener(new ErrorListener() {})
                .build());
    }

    private boolean namesDomain(Side side) {
        return side == Side.USER && plan.layout.crossesLeafNodes && plan.layout != Layout.AT_HUB_WITH_DEFAULT_DOMAIN;
    }

    private String apiOfOwner(Side side) {
        return namesDomain(side) ? "$JS.home.API" : "$JS.API";
    }

    private String keyPrefixOfOwner(Side side) {
        return namesDomain(side) ? "$JS.home.API." : "";
    }

    // ---- the servers ----

    private TestServer homeHub() {
        if (plan.isClustered) {
            return homeCluster(2, ACCEPTS_LEAF_NODES);
        }
        ofStream = server(Side.STREAM, HOME, ACCEPTS_LEAF_NODES);
        return ofStream;
    }

    /** Returns its last server. */
    private TestServer homeCluster(int size, String more) {
        TestServer first = server(Side.STREAM, HOME, clusterWith(nobody.getLocalPort()) + more);
        TestServer last = first;
        for (int i = 1; i < size; i++) {
            last = server(Side.STREAM, HOME, clusterWith(first.clusterPort()) + more);
        }
        ofStream = first;
        replicas = plan.isClustered ? size : 1;
        return last;
    }

    private static String clusterWith(int port) {
        return "cluster { name: east, listen: \"127.0.0.1:-1\", routes: [\"nats://127.0.0.1:%d\"] }\n".formatted(port);
    }

    private static String gateway(String name, String others) {
        return "gateway { name: %s, listen: \"127.0.0.1:-1\", gateways: [%s] }\n".formatted(name, others);
    }

    private static String gatewayTo(TestServer east) {
        return gateway("west", "{ name: east, url: \"nats://127.0.0.1:%d\" }".formatted(east.gatewayPort()));
    }

    private static String leafNodeOf(TestServer hub) {
        return """
                leafnodes { remotes: [
                  { url: "nats://owners:owners@127.0.0.1:%1$d", account: OWNER }
                  { url: "nats://guests:guests@127.0.0.1:%1$d", account: GUEST }
                ] }
                """.formatted(hub.leafNodePort());
    }

    /** @param domain null for a server without JetStream */
    private TestServer server(Side side, @Nullable String domain, String links) {
        String name = "S" + (servers.size() + 1);
        String jetStream = domain == null
                ? ""
                : "jetstream { domain: %s, store_dir: '%s' }\n".formatted(domain, folder.resolve(name));
        boolean hasStreams = domain != null || !plan.layout.crossesLeafNodes;
        TestServer started =
                launcher.apply("server_name: " + name + "\n" + jetStream + links + accounts(side, hasStreams));
        servers.add(started);
        return started;
    }

    private String accounts(Side side, boolean hasStreams) {
        Side sharing = plan.layout.crossesLeafNodes && plan.sharesAtUser ? Side.USER : Side.STREAM;
        boolean shares = side == sharing || !plan.layout.crossesLeafNodes;
        return """
                accounts {
                  OWNER { users: [ { user: owner, password: owner }, %s, %s ]
                    %s
                    %s
                    %s
                  }
                  GUEST { users: [ %s, %s ]
                    %s
                    %s
                  }
                  SYS {}
                }
                system_account: SYS
                """.formatted(
                        user("colleague"),
                        leafUser("owners"),
                        hasStreams ? "jetstream: enabled" : "",
                        shares && plan.maps ? "mappings: { \"in.*\": \"events.{{wildcard(1)}}\" }" : "",
                        shares && plan.imports ? exports(sharing) : "",
                        user("guest"),
                        leafUser("guests"),
                        hasStreams && plan.guestHasJetStream ? "jetstream: enabled" : "",
                        shares && plan.imports ? imports(sharing) : "");
    }

    private String user(String name) {
        String permissions = """
                , permissions: { publish: { allow: ["$JS.>", "$KV.>", "owner.>", "keys.>", "in.*", "events.*"] }, subscribe: ["_INBOX.>", "deliver.>"] }""";
        return "{ user: %1$s, password: %1$s%2$s }".formatted(name, plan.restricts ? permissions : "");
    }

    private String leafUser(String name) {
        String permissions = ", permissions: { publish: { deny: \"secret.>\" }, subscribe: { deny: \"secret.>\" } }";
        return "{ user: %1$s, password: %1$s%2$s }".formatted(name, plan.restricts ? permissions : "");
    }

    /** By the subjects in OWNER, those in GUEST. */
    private Map<String, String> services(Side side) {
        Map<String, String> services = new LinkedHashMap<>();
        services.put(apiOfOwner(side) + ".>", api() + ".>");
        services.put(keyPrefixOfOwner(side) + "$KV.>", "keys.$KV.>");
        Stream.of(inlet() + ".*", "$JS.ACK.EVENTS.>", "$JS.FC.EVENTS.>")
                .forEach(subject -> services.put(subject, subject));
        return services;
    }

    private String exports(Side side) {
        return services(side).keySet().stream()
                .map("{ service: \"%s\", response_type: stream }"::formatted)
                .collect(Collectors.joining(", ", "exports: [ { stream: \"deliver.>\" }, ", " ]"));
    }

    private String imports(Side side) {
        return services(side).entrySet().stream()
                .map(each -> "{ service: { account: OWNER, subject: \"%s\" }, to: \"%s\" }"
                        .formatted(each.getKey(), each.getValue()))
                .collect(Collectors.joining(
                        ", ", "imports: [ { stream: { account: OWNER, subject: \"deliver.>\" } }, ", " ]"));
    }

    @Override
    public void close() throws IOException {
        nobody.close();
        servers.forEach(TestServer::close);
    }
}
