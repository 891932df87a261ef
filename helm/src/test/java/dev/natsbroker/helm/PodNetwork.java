package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A network namespace for each pod of the StatefulSet, joined by a bridge on which this JVM has an address too. */
final class PodNetwork {

    private static final String SUBNET = "10.244.0.";

    private final Release release;

    private PodNetwork(Release release) {
        this.release = release;
    }

    static PodNetwork create(Release release) {
        assertThat(Command.run("ip", "route", "show"))
                .withFailMessage("This test needs a network namespace of its own: start it with .ci/run image")
                .isEmpty();
        PodNetwork network = new PodNetwork(release);
        ip("link add name pods up type bridge");
        ip("address add " + SUBNET + "1/24 dev pods");
        network.ordinals().forEach(network::connect);
        return network;
    }

    IntStream ordinals() {
        return IntStream.range(0, (Integer) release.statefulSet().get("replicas"));
    }

    String podName(int ordinal) {
        return "nats-" + ordinal;
    }

    String address(int ordinal) {
        return SUBNET + (10 + ordinal);
    }

    /** The options of Podman that put a container into the pod's namespace, and give it the names of the headless service. */
    List<String> options(int ordinal) {
        Object service = release.statefulSet().get("serviceName");
        return Stream.concat(
                        Stream.of("--network=ns:/run/netns/" + podName(ordinal), "--hostname=" + podName(ordinal)),
                        ordinals()
                                .mapToObj(each -> "--add-host=" + podName(each) + '.' + service + ':' + address(each)))
                .toList();
    }

    private void connect(int ordinal) {
        String pod = podName(ordinal);
        ip("netns add " + pod);
        ip("link add name " + pod + " up master pods type veth peer name eth0 netns " + pod);
        ip("-n " + pod + " address add " + address(ordinal) + "/24 dev eth0");
        ip("-n " + pod + " link set eth0 up");
        ip("-n " + pod + " link set lo up");
    }

    private static void ip(String arguments) {
        Command.run(("ip " + arguments).split(" "));
    }
}
