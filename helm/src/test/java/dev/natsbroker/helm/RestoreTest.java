package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.BrokerVersion;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.findings.Findings;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Restoring a release from volume snapshots. {@code .ci/check-chart} has the cases that depend on what is installed. */
class RestoreTest {
    private static final String CLUSTER = "config: {cluster: {enabled: true}, jetstream: {enabled: true}}";
    private static final String RESTORED =
            "StatefulSet/nats: {spec: {volumeClaimTemplates: [{metadata: {name: nats-js, annotations: {nats-broker/restored-from: monday}}, spec: {resources: {requests: {storage: 10Gi}}}}]}}";
    private static final String RESTORED_BY_HAND =
            "config: {jetstream: {fileStore: {pvc: {merge: {metadata: {annotations: {helm.sh/resource-policy: keep, nats-broker/restored-from: monday}}}}}}}";

    @TempDir
    private Path programs;

    @Test
    void shouldCreateEachClaimFromItsSnapshotAndKeepIt() {
        Release release = Chart.render(CLUSTER, "{restoreFrom: monday, config: {resolver: {enabled: true}}}");

        assertThat(release.names().stream().filter(name -> name.startsWith("PersistentVolumeClaim/")))
                .hasSize(6)
                .contains("PersistentVolumeClaim/nats-js-nats-2", "PersistentVolumeClaim/nats-resolver-nats-0")
                .allSatisfy(key -> {
                    assertThat(release.find(key, "spec", "dataSource", "name"))
                            .isEqualTo(key.replace("PersistentVolumeClaim/", "monday-"));
                    assertThat(release.find(key, "metadata", "annotations", "helm.sh/resource-policy"))
                            .isEqualTo("keep");
                });
        assertThat(Release.list(release.statefulSet().get("volumeClaimTemplates")))
                .allMatch(claim ->
                        "keep".equals(Release.at(claim, "metadata", "annotations", "helm.sh/resource-policy")));
    }

    @Test
    void shouldChangeWhatKubernetesKeepsImmutableForAnotherBackup() {
        assertThat(Chart.render(CLUSTER, RESTORED_BY_HAND, "restoreFrom: tuesday")
                        .statefulSet()
                        .get("volumeClaimTemplates"))
                .isNotEqualTo(Chart.render(CLUSTER, "restoreFrom: monday")
                        .statefulSet()
                        .get("volumeClaimTemplates"));
    }

    @Test
    void shouldLeaveTheStatefulSetAsItIsWhenTheValueGoes() {
        assertThat(List.of(Chart.renderUpgrade(RESTORED, CLUSTER), Chart.render(CLUSTER, RESTORED_BY_HAND)))
                .extracting(Release::statefulSet)
                .containsOnly(Chart.render(CLUSTER, "restoreFrom: monday").statefulSet());
    }

    @Test
    void shouldRefuseAnotherBackupForAnInstalledStatefulSet() {
        assertThatThrownBy(() -> Chart.renderUpgrade(RESTORED, CLUSTER, "restoreFrom: tuesday"))
                .hasMessageContaining("the StatefulSet nats was not installed from that backup");
    }

    @Test
    void shouldRefuseARestoreWithoutVolumes() {
        assertThatThrownBy(() -> Chart.render("restoreFrom: monday")).hasMessageContaining("restoreFrom needs volumes");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldPrepareTheStoreOfAServerOnceForEachBackup(@TempDir Path folder) throws IOException {
        Path store = folder.resolve("a");
        runCluster(folder);
        assertThat(generationsIn(store)).isNotEmpty();

        assertThat(keepsGenerations(folder, "monday")).isFalse();

        runCluster(folder);
        assertThat(keepsGenerations(folder, "monday")).isTrue();
        assertThat(keepsGenerations(folder, "tuesday")).isFalse();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldLeaveAVolumeAloneThatAnEarlierChartHasRestored(@TempDir Path store) throws IOException {
        Files.writeString(store.resolve("restored-from"), "monday\n");

        prepare(store, "monday");

        assertThat(store.resolve("restore-pending")).doesNotExist();
    }

    /** Starts the pod of server a. The server creates the files again at once, so a second name tells the old ones. */
    private boolean keepsGenerations(Path folder, String backup) throws IOException {
        Path file = generationsIn(folder.resolve("a")).get(0);
        Path old = Files.createLink(Files.createTempDirectory(folder, "old").resolve("link"), file);
        prepare(folder.resolve("a"), backup);
        start(folder, "a", "").stop();
        return Files.exists(file) && Files.isSameFile(file, old);
    }

    /** Runs the init container with the programs of the image. */
    private void prepare(Path store, String backup) throws IOException {
        Path server = Files.writeString(programs.resolve("nats-server"), "#!/bin/sh\necho " + BrokerVersion.product());
        assertThat(server.toFile().setExecutable(true)).isTrue();
        for (String program : programsInImage()) {
            Files.deleteIfExists(programs.resolve(program));
            Files.createSymbolicLink(programs.resolve(program), Path.of("/bin", program));
        }
        Release release = Chart.render(
                CLUSTER,
                "{restoreFrom: %s, config: {jetstream: {fileStore: {dir: '%s'}}}}".formatted(backup, store),
                "podTemplate: {merge: {spec: {initContainers: [{name: own}]}}}");
        List<Object> command = Release.list(Release.at(release.pod(), "initContainers", 1, "command"));
        Stream<String> path = Stream.of("env", "PATH=" + programs);
        Command.run(Stream.concat(path, command.stream()).map(Object::toString).toArray(String[]::new));
    }

    private static List<String> programsInImage() throws IOException {
        String recipe = Files.readString(Path.of("../nats-broker-app/src/docker/make-base"));
        return List.of(recipe.replaceFirst("(?s).*\nprograms='([^']*)'.*", "$1").split(" "));
    }

    private static void runCluster(Path folder) {
        try (NatsBroker a = start(folder, "a", "");
                NatsBroker b = start(folder, "b", "'" + a.clusterUri() + "'")) {
            Await.until(
                    "the cluster",
                    () -> Stream.of(a, b)
                            .allMatch(
                                    each -> new Findings(each.view()).ofSystem().isEmpty()));
        }
    }

    private static NatsBroker start(Path folder, String name, String routes) {
        String conf =
                "server_name: %s, listen: '127.0.0.1:-1', jetstream { store_dir: '%s' }, cluster { name: C, listen: '127.0.0.1:-1', routes: [%s] }"
                        .formatted(name, folder.resolve(name), routes);
        return NatsBroker.builder()
                .options(ConfigLoader.ofProcess(MappingCheck.NONE)
                        .loadText(conf, BrokerOptions.defaults())
                        .options())
                .electionTimeout(Duration.ofMillis(400))
                .start();
    }

    private static List<Path> generationsIn(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> file.endsWith("generations")).toList();
        }
    }
}
