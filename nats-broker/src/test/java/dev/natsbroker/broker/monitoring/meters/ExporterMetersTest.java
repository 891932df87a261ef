package dev.natsbroker.broker.monitoring.meters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.ExporterMeterOptions;
import dev.natsbroker.broker.monitoring.MonitoredBroker;
import dev.natsbroker.broker.monitoring.WireClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The meters with the names and labels of prometheus-nats-exporter 0.20. */
class ExporterMetersTest {
    @TempDir
    private Path folder;

    private final MeterRegistry registry = new SimpleMeterRegistry();

    private MonitoredBroker start(ExporterMeterOptions options) {
        return MonitoredBroker.startWithJetStream(
                folder, broker -> broker.monitor(monitor -> monitor.exporterMeters(options)));
    }

    private double gauge(String name, String... labels) {
        return registry.get(name).tags(labels).gauge().value();
    }

    private void scrape(MonitoredBroker broker) {
        broker.clock().advance(Duration.ofSeconds(1));
        gauge("gnatsd_varz_connections");
    }

    @Test
    void shouldFollowThePages() {
        try (MonitoredBroker broker = start(new ExporterMeterOptions(true, null));
                BrokerMeters meters = new BrokerMeters(broker.view());
                WireClient client = broker.connect()) {
            // given
            meters.bindTo(registry);

            // when
            client.request("$JS.API.STREAM.CREATE.A", "{\"name\":\"A\"}");
            client.request(
                    "$JS.API.CONSUMER.CREATE.A.C", "{\"stream_name\":\"A\",\"config\":{\"durable_name\":\"C\"}}");
            client.request("A", "hello");
            scrape(broker);

            // then
            assertThat(gauge(
                            "gnatsd_varz_connections",
                            "server_id",
                            broker.broker().serverId()))
                    .isOne();
            assertThat(gauge("gnatsd_varz_server_name", "value", "S")).isOne();
            assertThat(gauge("gnatsd_varz_jetstream_config_max_memory")).isEqualTo(1 << 20);
            assertThat(gauge("gnatsd_connz_in_msgs")).isEqualTo(3);
            assertThat(gauge("gnatsd_accstatz_received_messages", "account", "$G"))
                    .isEqualTo(3);
            assertThat(gauge("gnatsd_healthz_status")).isZero();
            assertThat(gauge("jetstream_stream_total_messages", "stream_name", "A", "is_stream_leader", "true"))
                    .isOne();
            assertThat(registry.get("jetstream_consumer_num_pending")
                            .gauge()
                            .getId()
                            .getTags())
                    .extracting(Tag::getKey)
                    .containsExactlyInAnyOrder(
                            ("server_id server_name cluster domain meta_leader is_meta_leader account account_name account_id stream_name "
                                            + "stream_leader is_stream_leader stream_raft_group consumer_name consumer_leader is_consumer_leader consumer_desc")
                                    .split(" "));

            // when
            client.request("$JS.API.STREAM.DELETE.A", "");
            scrape(broker);

            // then
            assertThat(registry.find("jetstream_stream_total_messages").meters())
                    .isEmpty();
        }
        assertThat(registry.find("gnatsd_varz_connections").meters()).isEmpty();
    }

    @Test
    void shouldBeginAllNamesWithThePrefix() {
        try (MonitoredBroker broker = start(new ExporterMeterOptions(true, "nats"));
                BrokerMeters meters = new BrokerMeters(broker.view())) {
            meters.bindTo(registry);

            assertThat(registry.getMeters())
                    .extracting(meter -> meter.getId().getName())
                    .contains("nats_varz_mem", "nats_server_total_streams")
                    .allMatch(name -> name.startsWith("nats"));
        }
    }

    @Test
    void shouldBeOffByDefault() {
        try (MonitoredBroker broker = MonitoredBroker.start();
                BrokerMeters meters = new BrokerMeters(broker.view())) {
            meters.bindTo(registry);

            assertThat(registry.getMeters())
                    .allMatch(meter -> meter.getId().getName().startsWith("nats.broker."));
        }
    }

    @Test
    void shouldRejectAPrefixThatPrometheusWouldChange() {
        assertThatThrownBy(() -> new ExporterMeterOptions(true, "my-nats")).hasMessageContaining("\"my-nats\"");
    }
}
