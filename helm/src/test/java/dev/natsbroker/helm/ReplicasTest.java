package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a cluster with JetStream needs of Kubernetes to find its majority, and to keep it. */
@Tag("full")
class ReplicasTest {
    private final Release release = Chart.render("config: {cluster: {enabled: true}, jetstream: {enabled: true}}");

    @Test
    void shouldLetPodsMeetBeforeAnyIsReady() {
        assertThat(release.find("StatefulSet/nats", "spec", "podManagementPolicy"))
                .isEqualTo("Parallel");
        assertThat(release.find("Service/nats-headless", "spec", "publishNotReadyAddresses"))
                .isEqualTo(true);
    }

    @Test
    void shouldTakeTheNextPodOnlyWhenTheLastHasCaughtUp() {
        assertThat(pathOf("startupProbe")).isEqualTo("/healthz");
        assertThat(release.find("PodDisruptionBudget/nats", "spec", "maxUnavailable"))
                .isEqualTo(1);
    }

    @Test
    void shouldKeepPodsDuringAnElection() {
        assertThat(pathOf("readinessProbe")).isEqualTo("/healthz?js-enabled-only=true");
        assertThat(pathOf("livenessProbe")).isEqualTo("/healthz?js-enabled-only=true");
    }

    private String pathOf(String probe) {
        return String.valueOf(Release.at(release.container("nats"), probe, "httpGet", "path"));
    }
}
