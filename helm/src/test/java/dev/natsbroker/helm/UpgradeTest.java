package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A release of the official chart can be upgraded in place: what Kubernetes lets nobody change stays what it was there. */
class UpgradeTest {
    private static final Map<String, Object> SELECTOR = Map.of(
            "app.kubernetes.io/name", "nats",
            "app.kubernetes.io/instance", "nats",
            "app.kubernetes.io/component", "nats");

    @Test
    void shouldKeepWhatIsFixedInAStatefulSet() {
        // when
        Release release = Chart.render("config: {jetstream: {enabled: true}}");

        // then
        Map<String, Object> spec = Release.map(release.find("StatefulSet/nats", "spec"));
        assertThat(spec)
                .containsEntry("serviceName", "nats-headless")
                .containsEntry("podManagementPolicy", "Parallel")
                .containsEntry("selector", Map.of("matchLabels", SELECTOR))
                .containsEntry(
                        "volumeClaimTemplates",
                        List.of(Map.of(
                                "apiVersion",
                                "v1",
                                "kind",
                                "PersistentVolumeClaim",
                                "metadata",
                                Map.of("name", "nats-js"),
                                "spec",
                                Map.of(
                                        "accessModes",
                                        List.of("ReadWriteOnce"),
                                        "resources",
                                        Map.of("requests", Map.of("storage", "10Gi"))))));
    }

    @Test
    void shouldKeepTheServicesThatClientsKnow() {
        // when
        Release release = Chart.render("");

        // then
        assertThat(release.find("Service/nats", "spec", "selector")).isEqualTo(SELECTOR);
        assertThat(release.find("Service/nats-headless", "spec", "selector")).isEqualTo(SELECTOR);
        assertThat(release.find("Service/nats-headless", "spec", "clusterIP")).isEqualTo("None");
    }
}
