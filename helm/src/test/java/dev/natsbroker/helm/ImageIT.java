package dev.natsbroker.helm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the container image, alone and as the chart's pods. It needs the image, root and namespaces of its own, so Maven runs it only by
 * name: {@code .ci/run image} does that.
 */
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
class ImageIT {

    private static final String CLUSTER = """
            config:
              cluster: {enabled: true}
              jetstream: {enabled: true, fileStore: {pvc: {size: 1Gi}}}
            """;

    @Test
    void shouldRunWithFlagsAloneAndStopInLameDuckMode() {
        // when
        Container container = Container.start("single", List.of("--network=none"), List.of("-js"));
        Await.until(container::log, () -> container.log().contains("Server is ready"));

        // then
        assertThat(container.log()).contains("Store Directory: \"/data/jetstream\"");
        assertThat(container.shell("cat /proc/1/status")).containsPattern("Uid:\\s+1000\\s");
        assertThat(container.shell("cat /proc/1/maps")).contains("/opt/nats-server/cache/core-");
        assertThat(container.stop(Await.LIMIT)).isZero();
        assertThat(container.log()).contains("lame duck mode");
    }

    @Test
    void shouldFindItsServerForASignalWithoutAProcessId() {
        // given
        Container container = Container.start("signalled", List.of("--network=none"), List.of());
        Await.until(container::log, () -> container.log().contains("Server is ready"));

        // when
        container.execute(List.of("nats-server", "--signal", "ldm"));

        // then
        assertThat(container.awaitExit()).isZero();
        assertThat(container.log()).contains("lame duck mode");
    }

    @Test
    void shouldRunTheRestoreOfTheChart() {
        // given
        Container container = Container.start("restored", List.of("--network=none"), List.of("-js"));
        Await.until(container::log, () -> container.log().contains("Server is ready"));
        Release release = Chart.render(CLUSTER, "restoreFrom: monday");

        // when
        container.execute(Release.list(Release.at(release.pod(), "initContainers", 0, "command")).stream()
                .map(Object::toString)
                .toList());

        // then
        assertThat(container.shell("ls /data")).contains("restore-pending", "restored-from");
        container.kill();
    }

    @Test
    void shouldKeepAReplicatedStreamInThePodsOfTheChart(@TempDir Path folder) throws Exception {
        // given
        Release release = Chart.render(CLUSTER);
        PodNetwork network = PodNetwork.create(release);
        List<Pod> pods = network.ordinals()
                .mapToObj(ordinal -> new Pod(release, network, ordinal, folder))
                .toList();
        assertThat(pods).hasSize(3);
        start(pods);
        pods.forEach(ImageIT::assertRunsRestricted);
        try (Connection nats = connect(pods.get(1))) {
            createStream(nats);
            publish(nats, 0, 100);

            // when: one pod is replaced, as in a rolling update
            assertThat(pods.get(0).terminate()).isZero();
            assertThat(pods.get(0).container().log()).contains("lame duck mode");
            publish(nats, 100, 200);
            start(pods.subList(0, 1));
        }
        // and all lose their node
        pods.forEach(pod -> pod.container().kill());
        start(pods);

        // then
        try (Connection nats = connect(pods.get(0))) {
            assertThat(Await.success(() -> "the messages of the stream", () -> messages(nats)))
                    .isEqualTo(IntStream.range(0, 200).mapToObj(ImageIT::order).toList());
        }
        pods.forEach(pod -> pod.container().kill());
    }

    private static void start(List<Pod> pods) throws IOException {
        for (Pod pod : pods) {
            pod.start();
        }
        pods.forEach(Pod::awaitReady);
    }

    private static void assertRunsRestricted(Pod pod) {
        Container container = pod.container();
        String process = "/proc/$(cat /var/run/nats/nats.pid)";
        assertThat(container.shell("cat " + process + "/status"))
                .containsPattern("Uid:\\s+1000\\s")
                .containsPattern("CapBnd:\\s+0+\\s")
                .containsPattern("NoNewPrivs:\\s+1")
                .containsPattern("Seccomp:\\s+2");
        assertThat(container.shell("cat " + process + "/mounts")).containsPattern("(?m)^\\S+ / \\S+ ro,");
        // Without its cache the server would only be slower.
        assertThat(container.shell("cat " + process + "/maps")).contains("/opt/nats-server/cache/cluster-");
        assertThat(container.log()).contains(pod.name()).doesNotContain("[FTL]");
        // The hook before the stop would go on without it.
        container.shell("sleep 0");
    }

    private static Connection connect(Pod pod) throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server(pod.clientUrl())
                .connectionTimeout(Await.LIMIT)
                .noReconnect()
                .build());
    }

    private static void createStream(Connection nats) {
        StreamConfiguration orders = StreamConfiguration.builder()
                .name("ORDERS")
                .subjects("orders")
                .replicas(3)
                .build();
        Await.success(
                () -> "a stream with three replicas",
                () -> nats.jetStreamManagement().addStream(orders));
    }

    private static void publish(Connection nats, int from, int to) throws IOException {
        JetStream jetStream = nats.jetStream();
        IntStream.range(from, to).mapToObj(ImageIT::order).forEach(order -> {
            PublishOptions once = PublishOptions.builder().messageId(order).build();
            Await.success(
                    () -> "the acknowledgement of " + order,
                    () -> jetStream.publish("orders", order.getBytes(UTF_8), once));
        });
    }

    private static List<String> messages(Connection nats) throws Exception {
        List<String> messages = new ArrayList<>();
        long last = nats.jetStreamManagement()
                .getStreamInfo("ORDERS")
                .getStreamState()
                .getLastSequence();
        for (long sequence = 1; sequence <= last; sequence++) {
            messages.add(new String(
                    nats.jetStreamManagement().getMessage("ORDERS", sequence).getData(), UTF_8));
        }
        return messages;
    }

    private static String order(int number) {
        return "order-" + number;
    }
}
