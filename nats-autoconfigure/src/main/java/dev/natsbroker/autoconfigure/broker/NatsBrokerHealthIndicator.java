package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.jetstream.engine.limits.StorageOutlook;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Health indicator for a broker. Reports up while it accepts clients, out of service in lame duck mode, and down if it is not running or
 * JetStream has problems: unreadable streams, failed writes or a full disk.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class NatsBrokerHealthIndicator extends AbstractHealthIndicator {
    private final Supplier<@Nullable NatsBroker> broker;

    /** @param broker supplies the current broker, or null if there is none */
    public NatsBrokerHealthIndicator(Supplier<@Nullable NatsBroker> broker) {
        this.broker = broker;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        NatsBroker current = broker.get();
        if (current == null || !current.isRunning()) {
            builder.down();
            return;
        }
        JetStreamView jetStream = current.view().jetStream();
        List<String> problems = jetStream == null ? List.of() : JetStreamProblems.describe(jetStream);
        String memory = current.view().memoryTrouble();
        if (current.view().isLameDuck()) {
            builder.outOfService();
        } else if (problems.isEmpty() && memory == null) {
            builder.up();
        } else {
            builder.down();
        }
        if (memory != null) {
            builder.withDetail("memory", memory);
        }
        if (jetStream != null) {
            builder.withDetail("jetStream", jetStream(jetStream, problems));
        }
        ServersView servers = current.view().servers();
        if (servers != null) {
            addServers(builder, servers);
        }
        builder.withDetail("serverId", current.serverId())
                .withDetail("clientUri", current.clientUri().toString());
    }

    /** Adds the names of the currently connected servers. An operator knows how many there should be. */
    private static void addServers(Health.Builder builder, ServersView servers) {
        String cluster = servers.clusterName();
        if (cluster != null) {
            Stream<String> others = servers.routes(false).stream()
                    .map(route -> route.connection().serverName());
            builder.withDetail("cluster", Map.of("name", cluster, "otherServers", sorted(others)));
        }
        if (servers.gatewayAddress() != null) {
            builder.withDetail("gateways", sorted(servers.gateways(false).outbound().keySet().stream()));
        }
        List<String> leafNodes = sorted(servers.leafNodes(false).stream().map(LeafFigures::name));
        if (!leafNodes.isEmpty() || servers.leafNodeAddress() != null) {
            builder.withDetail("leafNodes", leafNodes);
        }
    }

    private static List<String> sorted(Stream<String> names) {
        return names.distinct().sorted().toList();
    }

    private static Map<String, Object> storage(JetStreamView jetStream) {
        Map<String, Object> byKind = new LinkedHashMap<>();
        for (StorageOutlook outlook : jetStream.engine().storageWatch().outlook()) {
            Map<String, Object> details = new LinkedHashMap<>();
            details.put("used", outlook.usedBytes());
            details.put("limit", outlook.limitBytes());
            Optional.ofNullable(outlook.timeLeft()).ifPresent(left -> details.put("fullIn", left.toString()));
            Optional.ofNullable(outlook.refusingSince())
                    .ifPresent(since -> details.put("refusingSince", since.toString()));
            byKind.put(outlook.kind().name().toLowerCase(Locale.ROOT), details);
        }
        return byKind;
    }

    private static Map<String, Object> jetStream(JetStreamView jetStream, List<String> problems) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("sync", jetStream.engine().options().syncAlways() ? "always" : "lazy");
        details.put("storeDir", jetStream.engine().options().dataDirectory().toString());
        details.put("accounts", jetStream.engine().accounts().size());
        details.put("storage", storage(jetStream));
        if (!problems.isEmpty()) {
            details.put("problems", problems);
        }
        return details;
    }
}
