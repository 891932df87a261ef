package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.ManualClock;
import io.netty.channel.EventLoopGroup;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A server of a {@link SimulatedNetwork} that keeps its addresses and its configuration when another process takes its place. */
final class SimulatedServer implements AutoCloseable {
    private final String name;
    private final String cluster;
    private final ManualClock clock;
    private final Relay routes;
    private final Relay gateways;
    private final Relay leafNodes;
    private final long seed;
    private String conf = "";
    private @Nullable NatsBroker broker;

    /** @param cluster the name of its cluster, which a server that stands alone shares with nobody */
    SimulatedServer(String name, String cluster, ManualClock clock, EventLoopGroup loop, long seed) {
        this.name = name;
        this.cluster = cluster;
        this.clock = clock;
        this.routes = new Relay(loop);
        this.gateways = new Relay(loop);
        this.leafNodes = new Relay(loop);
        this.seed = seed;
    }

    String name() {
        return name;
    }

    String cluster() {
        return cluster;
    }

    /** What others name in their configuration to connect to this server. */
    String routeAddress() {
        return "127.0.0.1:" + routes.port();
    }

    String gatewayAddress() {
        return "127.0.0.1:" + gateways.port();
    }

    String leafNodeAddress() {
        return "127.0.0.1:" + leafNodes.port();
    }

    List<Relay> relays() {
        return List.of(routes, gateways, leafNodes);
    }

    /** Sets the configuration, but for the parts that each server has. */
    void configure(String newConf) {
        conf = newConf;
    }

    private BrokerOptions options() {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("server_name: " + name + "\nlisten: \"127.0.0.1:-1\"\n" + conf, BrokerOptions.defaults())
                .options()
                .toBuilder()
                .engine(engine -> engine.eventLoops(2))
                .build();
    }

    void start() {
        NatsBroker started = NatsBroker.builder()
                .options(options())
                .clock(clock)
                .random(new Random(seed))
                .start();
        broker = started;
        routes.leadTo(port(started.clusterUri()));
        gateways.leadTo(port(started.gatewayUri()));
        leafNodes.leadTo(port(started.leafNodeUri()));
    }

    private static int port(@Nullable URI uri) {
        return uri == null ? 0 : uri.getPort();
    }

    /** Changes the configuration of the running server. */
    void reload(UnaryOperator<String> change) {
        conf = change.apply(conf);
        broker().reload(options());
    }

    void stop() {
        relays().forEach(relay -> relay.leadTo(0));
        broker().stop();
    }

    /** Waits for a turn of its event loops, if it runs. */
    void catchUp() {
        if (broker != null) {
            LoopTurns.await(broker);
        }
    }

    NatsBroker broker() {
        return Objects.requireNonNull(broker);
    }

    String id() {
        return broker().serverId();
    }

    ServersView others() {
        return Objects.requireNonNull(broker().view().servers());
    }

    /** The subjects that somebody listens to here or elsewhere, but for those of the servers themselves. */
    List<String> subjects(String account) {
        List<String> subjects = new ArrayList<>();
        Account found = Objects.requireNonNull(broker().view().accounts().find(account));
        found.interest().forEach(subscription -> subjects.add(subject(subscription)));
        subjects.removeIf(subject -> subject.startsWith("$") || subject.startsWith("_"));
        return subjects;
    }

    private static String subject(Subscription subscription) {
        return new String(subscription.subject(), StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        if (broker != null) {
            stop();
        }
        relays().forEach(Relay::close);
    }
}
