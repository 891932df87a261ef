package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class PodTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | 60",
                "{lame_duck_duration: 2m} | 150",
                "{lame_duck_duration: 1h1m1500ms} | 3692",
                "{lame_duck_duration: << 90 >>} | 120",
                "{lame_duck_duration: null} | 150"
            })
    void shouldWaitUntilTheClientsHaveMovedOn(String config, int seconds) {
        // when
        Release release = Chart.render("config: {merge: %s}".formatted(config));

        // then
        assertThat(release.pod()).containsEntry("terminationGracePeriodSeconds", seconds);
        assertThat(Release.at(release.container("nats"), "lifecycle", "preStop", "exec", "command", 2))
                .asString()
                .startsWith("nats-server --signal ldm=/var/run/nats/nats.pid && while kill -0 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"startupProbe", "readinessProbe", "livenessProbe"})
    void shouldAskTheServerNotItsStreams(String probe) {
        // when
        Release release = Chart.render("config: {merge: {http_base_path: /nats/}}");

        // then
        assertThat(Release.at(release.container("nats"), probe, "httpGet"))
                .isEqualTo(Map.of(
                        "path", "/nats/healthz?js-enabled-only=true",
                        "port", "monitor",
                        "scheme", "HTTP"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"startupProbe", "readinessProbe", "livenessProbe"})
    void shouldProbeTheClientPortWithoutMonitoring(String probe) {
        // when
        Release release = Chart.render("config: {monitor: {enabled: false}}");

        // then
        assertThat(Release.at(release.container("nats"), probe, "tcpSocket", "port"))
                .isEqualTo("nats");
    }

    @Test
    void shouldRunWithoutPrivileges() {
        // when
        Release release = Chart.render("promExporter: {enabled: true}");

        // then
        assertThat(Release.map(release.pod().get("securityContext")))
                .containsEntry("runAsNonRoot", true)
                .containsEntry("runAsUser", 1000)
                .containsEntry("fsGroup", 1000);
        assertThat(Release.list(release.pod().get("containers")))
                .hasSize(3)
                .allSatisfy(container -> assertThat(Release.at(container, "securityContext"))
                        .isEqualTo(Map.of(
                                "allowPrivilegeEscalation",
                                false,
                                "capabilities",
                                Map.of("drop", List.of("ALL")),
                                "readOnlyRootFilesystem",
                                true)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | /tmp",
                "{jetstream: {enabled: true}} | /tmp",
                "{jetstream: {enabled: true, fileStore: {dir: /store, pvc: {enabled: false}}}} | /store /tmp",
                "{resolver: {enabled: true, pvc: {enabled: false}}} | /data/resolver /tmp",
                "{jetstream: {enabled: true}, resolver: {enabled: true, pvc: {enabled: false}}} | /tmp"
            })
    void shouldGiveTheServerFoldersToWriteTo(String config, String folders) {
        // when
        Release release = Chart.render("config: " + config);

        // then
        assertThat(emptyFolders(release)).isEqualTo(Set.of(folders.split(" ")));
    }

    @Test
    void shouldLeaveAFolderToTheVolumeThatCoversIt() {
        // when
        Release release = Chart.render("""
                config: {jetstream: {enabled: true, fileStore: {pvc: {enabled: false}}}}
                container:
                  patch: [{op: add, path: /volumeMounts/-, value: {name: disk, mountPath: /data/}}]
                podTemplate:
                  patch: [{op: add, path: /spec/volumes/-, value: {name: disk, hostPath: {path: /mnt}}}]
                """);

        // then
        assertThat(emptyFolders(release)).containsExactly("/tmp");
    }

    @Test
    void shouldOpenLowPortsWithoutRoot() {
        assertThat(Release.at(Chart.render("").pod(), "securityContext", "sysctls"))
                .isNull();
        assertThat(Release.at(
                        Chart.render("config: {nats: {port: 443}}").pod(), "securityContext", "sysctls", 0, "name"))
                .isEqualTo("net.ipv4.ip_unprivileged_port_start");
    }

    @Test
    void shouldSpreadOverZonesAndNodes() {
        // when
        Release release = Chart.render(
                "podTemplate: {topologySpreadConstraints: {kubernetes.io/hostname: {whenUnsatisfiable: DoNotSchedule}}}");

        // then
        List<Object> constraints = Release.list(release.pod().get("topologySpreadConstraints"));
        assertThat(constraints)
                .extracting(each -> Release.at(each, "topologyKey"), each -> Release.at(each, "whenUnsatisfiable"))
                .containsExactly(
                        tuple("kubernetes.io/hostname", "DoNotSchedule"),
                        tuple("topology.kubernetes.io/zone", "ScheduleAnyway"));
    }

    @Test
    void shouldSetVariables() {
        // when
        Release release = Chart.render(
                "container: {env: {A: text, B: 10000000, C: {valueFrom: {secretKeyRef: {name: s, key: k}}}}}");

        // then
        assertThat(Release.list(release.container("nats").get("env")))
                .contains(
                        Map.of("name", "A", "value", "text"),
                        Map.of("name", "B", "value", "10000000"),
                        Map.of("name", "C", "valueFrom", Map.of("secretKeyRef", Map.of("name", "s", "key", "k"))));
    }

    @Test
    void shouldWatchEveryFileOfTheConfiguration() {
        // when
        Release release = Chart.render("""
                config:
                  merge: {$include: users.conf}
                  nats: {tls: {enabled: true, secretName: certificate}}
                """);

        // then
        assertThat(Release.list(release.container("reloader").get("args")))
                .containsExactly(
                        "-pid", "/var/run/nats/nats.pid",
                        "-config", "/etc/nats-config/nats.conf",
                        "-config", "/etc/nats-config/users.conf",
                        "-config", "/etc/nats-certs/nats/tls.crt",
                        "-config", "/etc/nats-certs/nats/tls.key");
        assertThat(mounts(release.container("reloader")).keySet())
                .containsExactlyInAnyOrder("/var/run/nats", "/etc/nats-config", "/etc/nats-certs/nats");
        assertThat(release.pod()).containsEntry("shareProcessNamespace", true);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{tag: 1.5} | nats-broker:1.5",
                "{registry: ghcr.io/acme} | ghcr.io/acme/nats-broker:VERSION",
                "{digest: 'sha256:12'} | nats-broker@sha256:12",
                "{tag: 1.5, fullImageName: acme/nats:2} | acme/nats:2"
            })
    void shouldNameTheImage(String image, String name) {
        // when
        Release release = Chart.render("container: {image: %s}".formatted(image));

        // then
        assertThat(release.container("nats"))
                .containsEntry("image", name.replace("VERSION", System.getProperty("natsbroker.helm.version")));
    }

    /** Where volumes without a content of their own are mounted, but for that of the process id. */
    private static Set<String> emptyFolders(Release release) {
        Set<Object> empty = Release.list(release.pod().get("volumes")).stream()
                .filter(volume -> Release.map(volume).containsKey("emptyDir"))
                .map(volume -> Release.map(volume).get("name"))
                .filter(name -> !"pid".equals(name))
                .collect(Collectors.toSet());
        return mounts(release.container("nats")).entrySet().stream()
                .filter(mount -> empty.contains(mount.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static Map<String, Object> mounts(Map<String, Object> container) {
        return Release.list(container.get("volumeMounts")).stream()
                .map(Release::map)
                .collect(Collectors.toMap(mount -> String.valueOf(mount.get("mountPath")), mount -> mount.get("name")));
    }
}
