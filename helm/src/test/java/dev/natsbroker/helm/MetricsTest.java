package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

@Tag("full")
class MetricsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Pattern METRIC = Pattern.compile("\\b(?:nats_broker|jvm|process)_\\w+");

    @Test
    void shouldShowMetricsThatTheServerHas(@TempDir Path store) throws Exception {
        // given
        Release release = Chart.render("metrics: {dashboard: {enabled: true, labels: {team: messaging}}}");
        String dashboard = String.valueOf(release.find("ConfigMap/nats-dashboard", "data", "nats.json"));

        // when
        Set<String> shown = metrics(dashboard);

        // then
        assertThat(shown).hasSizeGreaterThan(15);
        assertThat(metrics(scrape(store))).containsAll(shown);
        assertThat(Release.map(release.find("ConfigMap/nats-dashboard", "metadata", "labels")))
                .containsEntry("grafana_dashboard", "1")
                .containsEntry("team", "messaging");
    }

    @Test
    void shouldAlertOnMetricsThatTheServerHas(@TempDir Path store, @TempDir Path clusterStore) throws Exception {
        // when
        Release release = Chart.render("metrics: {prometheusRule: {enabled: true}}");
        String rules = String.valueOf(release.find("PrometheusRule/nats-alerts", "spec", "groups"));

        // then
        assertThat(rules).contains("pod=~\"nats-[0-9]+\"", "{{ $labels.kind }}").doesNotContain("job=");
        String scraped = scrape(store) + scrapeClustered(clusterStore);
        assertThat(metrics(rules)).containsOnly("nats_broker_findings").isSubsetOf(metrics(scraped));
        assertThat(kinds(rules))
                .as("each kind of finding has an alert")
                .hasSizeGreaterThan(30)
                .isEqualTo(kinds(scraped));
    }

    private static Set<String> kinds(String text) {
        return Pattern.compile("nats_broker_findings\\{[^}]*kind=~?\"([a-z_|]+)\"")
                .matcher(text)
                .results()
                .flatMap(match -> Pattern.compile("\\|").splitAsStream(match.group(1)))
                .collect(Collectors.toSet());
    }

    /** What a server answers that still waits for the rest of its JetStream cluster. */
    private static String scrapeClustered(Path store) {
        String common = "listen: '127.0.0.1:-1', cluster { name: C, listen: '127.0.0.1:-1', routes: [%s] }\n";
        try (NatsBroker seed = start(common.formatted(""));
                NatsBroker broker = start(common.formatted("'" + seed.clusterUri() + "'")
                        + "server_name: a, jetstream { store_dir: '" + store + "' }");
                BrokerMeters meters = new BrokerMeters(broker.view())) {
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            meters.bindTo(registry);
            return registry.scrape();
        }
    }

    private static NatsBroker start(String conf) {
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options());
    }

    private static Set<String> metrics(String text) {
        return new TreeSet<>(
                METRIC.matcher(text).results().map(MatchResult::group).toList());
    }

    /** What a server with a stream and a consumer answers to Prometheus. */
    private static String scrape(Path store) throws Exception {
        BrokerOptions options = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(-1)
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build();
        try (NatsBroker broker = NatsBroker.start(options);
                BrokerMeters meters = new BrokerMeters(broker.view())) {
            createConsumer(broker.clientUri().toString());
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new JvmMemoryMetrics().bindTo(registry);
            new ProcessorMetrics().bindTo(registry);
            meters.bindTo(registry);
            return registry.scrape();
        }
    }

    private static void createConsumer(String server) throws Exception {
        Connection connection = Nats.connect(
                Options.builder().server(server).connectionTimeout(PATIENCE).build());
        try {
            JetStreamManagement streams = connection.jetStreamManagement(
                    JetStreamOptions.builder().requestTimeout(PATIENCE).build());
            streams.addStream(StreamConfiguration.builder()
                    .name("ORDERS")
                    .subjects("orders")
                    .build());
            streams.addOrUpdateConsumer(
                    "ORDERS", ConsumerConfiguration.builder().durable("SHOP").build());
        } finally {
            connection.close();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | {prometheus.io/scrape: 'true', prometheus.io/port: '8222', prometheus.io/path: /actuator/prometheus}",
                "metrics: {annotations: false} | {}",
                "metrics: {podMonitor: {enabled: true}} | {}",
                "promExporter: {enabled: true} | {}",
                "config: {monitor: {enabled: false}} | {}"
            },
            quoteCharacter = '"')
    void shouldTellPrometheusOnce(String values, String annotations) {
        // when
        Release release = Chart.render(values);

        // then
        assertThat(release.find("StatefulSet/nats", "spec", "template", "metadata", "annotations"))
                .isEqualTo(new Yaml().load(annotations));
    }

    @Test
    void shouldMonitorServerAndExporter() {
        // when
        Release release = Chart.render("""
                config:
                  nats: {tls: {enabled: true, secretName: server}}
                  monitor: {tls: {enabled: true}}
                metrics: {podMonitor: {enabled: true}}
                promExporter: {enabled: true, monitorDomain: nats.example.com, podMonitor: {enabled: true}}
                """);

        // then
        assertThat(release.find("PodMonitor/nats-metrics", "spec", "podMetricsEndpoints"))
                .isEqualTo(List.of(Map.of(
                        "port",
                        "monitor",
                        "path",
                        "/actuator/prometheus",
                        "scheme",
                        "https",
                        "tlsConfig",
                        Map.of("insecureSkipVerify", true))));
        assertThat(release.find("PodMonitor/nats", "spec", "podMetricsEndpoints"))
                .isEqualTo(List.of(Map.of("port", "prom-metrics")));
        assertThat(Release.list(release.container("prom-exporter").get("args")))
                .contains("-varz", "https://nats.example.com:8222/")
                .doesNotContain("-jsz=all");
    }
}
