package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.monitoring.GeneratedTable;
import dev.natsbroker.broker.monitoring.WireClient;
import dev.natsbroker.broker.runtime.Await;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference lists the meters that running servers register. {@code -Dgenerate} rewrites its tables. */
@Tag("full")
class MetersPageTest {
    private static final Path PAGE = Path.of("../docs/reference/meters.md");

    /** A meter belongs to the table of the first prefix that it has. */
    private static final List<String> PREFIXES =
            List.of("nats.broker.jetstream.", "nats.broker.servers.", "nats.broker.");

    private final SortedMap<String, Meter.Id> registered = new ConcurrentSkipListMap<>();

    @TempDir
    private Path folder;

    @Test
    void shouldHaveARowForEachMeter() throws IOException {
        collectFromBusyServer();
        collectFromClusterMember();

        for (String prefix : PREFIXES) {
            GeneratedTable table = new GeneratedTable("| `" + prefix + "` | type | tags |");
            Map<String, Meter.Id> below = registered.subMap(prefix, prefix + Character.MAX_VALUE);
            below.forEach((name, id) -> table.add(
                    name.substring(prefix.length()), id.getType().name().toLowerCase(Locale.ROOT), tagsOf(id)));
            below.clear();
            table.assertIsOn(PAGE);
        }
    }

    /** Streams, consumers and throttled users have meters only while they exist. */
    private void collectFromBusyServer() {
        String conf = """
                mqtt { listen: "127.0.0.1:-1" }
                authorization { users: [ { user: app, password: p }, { user: slow, password: p, limits { msgs_per_second: 1 } } ] }
                no_auth_user: slow
                """;
        try (NatsBroker broker = start("single", conf);
                WireClient app = WireClient.connect(broker.port(), ",\"user\":\"app\",\"pass\":\"p\"");
                RawClient slow = RawClient.connect(broker.port())) {
            app.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
            app.request("$JS.API.CONSUMER.CREATE.S.C", "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\"}}");
            slow.send("PUB a 0\r\n\r\n".repeat(1000));
            collect(broker, "nats.broker.throttled.user.connections", "nats.broker.jetstream.consumer.pending");
        }
    }

    private void collectFromClusterMember() {
        String cluster = "cluster { name: C, listen: \"127.0.0.1:-1\", routes: [ %s ] }";
        try (NatsBroker seed = start("seed", cluster.formatted(""));
                NatsBroker member = start("member", cluster.formatted("\"" + seed.clusterUri() + "\""))) {
            collect(member, "nats.broker.jetstream.cluster.groups");
        }
    }

    private NatsBroker start(String name, String conf) {
        String common = "listen: \"127.0.0.1:-1\"\nserver_name: %s\njetstream { store_dir: '%s' }\n"
                .formatted(name, folder.resolve(name));
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(common + conf, BrokerOptions.defaults())
                .options());
    }

    private void collect(NatsBroker broker, String... awaited) {
        MeterRegistry registry = new SimpleMeterRegistry();
        registry.config().onMeterAdded(meter -> registered.put(meter.getId().getName(), meter.getId()));
        try (BrokerMeters meters = new BrokerMeters(broker.view())) {
            meters.bindTo(registry);
            Await.until("the meters " + List.of(awaited), () -> {
                // Reading these two adds the meters of users, streams and consumers.
                registry.get("nats.broker.throttled.connections").gauge().value();
                registry.get("nats.broker.jetstream.streams").gauge().value();
                return registered.keySet().containsAll(List.of(awaited));
            });
        }
    }

    private static String tagsOf(Meter.Id id) {
        return id.getTags().stream()
                .map(tag -> GeneratedTable.code(tag.getKey()))
                .collect(Collectors.joining(", "));
    }
}
