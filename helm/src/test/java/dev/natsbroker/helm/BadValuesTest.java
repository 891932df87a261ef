package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Values that cannot be meant so: one message says which, and what to do. */
@Tag("full")
class BadValuesTest {
    /** Blocks whose keys are up to the user, or to Kubernetes. */
    private static final Set<String> OPEN =
            Set.of("global", "podTemplate.topologySpreadConstraints", "natsBox.contexts", "metrics.dashboard.labels");

    @ParameterizedTest
    @MethodSource("blocks")
    void shouldNameAMisspelledKey(String block) {
        // given
        StringBuilder values = new StringBuilder();
        String indent = "";
        for (String key : block.isEmpty() ? new String[0] : block.split("\\.")) {
            values.append(indent).append(key).append(":\n");
            indent += "  ";
        }

        // then
        String place = block.isEmpty() ? "" : "/" + block.replace('.', '/');
        assertThatThrownBy(() -> Chart.render(values + "  ".repeat(depth(block)) + "enabeld: true"))
                .hasMessageContaining("at '" + place + "': additional properties 'enabeld' not allowed");
    }

    /** Every block of values.yaml that has keys of its own. */
    static List<String> blocks() throws IOException {
        List<String> blocks = new ArrayList<>();
        collect("", new Yaml().load(Files.readString(Chart.FOLDER.resolve("values.yaml"))), blocks);
        assertThat(blocks).contains("", "config.jetstream.fileStore.pvc").hasSizeGreaterThan(50);
        return blocks;
    }

    private static void collect(String path, Object node, List<String> blocks) {
        if (node instanceof Map<?, ?> map
                && !map.isEmpty()
                && !OPEN.contains(path)
                && !path.contains("service.ports.")) {
            blocks.add(path);
            map.forEach((key, value) -> collect(path.isEmpty() ? key.toString() : path + "." + key, value, blocks));
        }
    }

    private static int depth(String block) {
        return block.isEmpty() ? 0 : block.split("\\.").length;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "config: {nats: {port: '4222'}} | at '/config/nats/port': got string, want integer or object",
                "config: {jetstream: {fileStore: {pvc: {size: 10 GB}}}} | at '/config/jetstream/fileStore/pvc/size': '10 GB' does not match",
                "service: {enabled: 'no'} | at '/service/enabled': got string, want boolean or object",
                "{reloader: , config: {nats: {port: }}} | at '/config/nats': missing property 'port'",
                "{reloader: , config: {nats: {port: }}} | at '': missing property 'reloader'"
            })
    void shouldNameAValueOfAnotherKind(String values, String message) {
        assertThatThrownBy(() -> Chart.render(values)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "config: {cluster: {enabled: true, replicas: 1}, jetstream: {enabled: true}}"
                        + " | config.cluster.replicas is 1, but JetStream needs 2 servers",
                "config: {cluster: {enabled: true, routeURLs: {user: a}}} | has only one of user and password",
                "config: {gateway: {enabled: true}, leafnodes: {enabled: true}}"
                        + " | config.gateway and config.leafnodes together need a system account",
                "config: {monitor: {tls: {enabled: true}}} | config.monitor.tls.enabled needs the certificate of config.nats.tls",
                "{config: {monitor: {enabled: false}}, promExporter: {enabled: true}} | promExporter.enabled reads the monitoring port",
                "{config: {monitor: {enabled: false}}, metrics: {podMonitor: {enabled: true}}}"
                        + " | metrics.podMonitor.enabled reads the monitoring port",
                "config: {nats: {tls: {enabled: true}}} | config.nats.tls.enabled needs a certificate: set config.nats.tls.secretName",
                "config: {leafnodes: {enabled: true, tls: {enabled: true}}} | config.leafnodes.tls.enabled needs a certificate",
                "natsBox: {defaultContextName: app} | natsBox.defaultContextName is app, but natsBox.contexts has only default",
                "container: {image: {tag: 2.14.2-alpine}} | a version of the official nats image: remove it",
                "container: {image: {repository: nats}} | container.image.repository is nats, the official nats image, which has no tag",
                "container: {image: {repository: docker.io/library/nats}} | or set container.image.tag to a version of nats-server",
                "container: {image: {registry: mirror.example.com, repository: nats}} | the official nats image, which has no tag",
                "container: {resources: {limits: {memory: 128Mi}}} | memory is 128Mi, and the server needs 256Mi at least: raise it",
                "container: {merge: {resources: {limits: {memory: 0.1G}}}} | memory is 0.1G, and the server needs 256Mi",
                "extraResources: [{a: {$tplYaml: 'b: : c'}}] | extraResources[0].a renders to text that is no YAML",
                "extraResources: [{a: {$tplYamlSpread: '[1]'}}] | stands in a map, so it must render to a map, not to a slice",
                "extraResources: [{$tplYamlSpread: 'a: 1'}] | stands in a list, so it must render to a list, not to a map"
            })
    void shouldSayWhatCannotWork(String values, String message) {
        assertThatThrownBy(() -> Chart.render(values)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1Gi | 2Gi | has room for 496Mi of them: set container.resources.limits.memory to 4160Mi",
                "500M | 1.5G | has room for 341Mi of them: set container.resources.limits.memory to 1972Mi",
                "<< 600MB >> | 2Gi | has room for 496Mi of them: set container.resources.limits.memory to 2464Mi"
            })
    void shouldSayHowMuchMemoryStreamsNeed(String streams, String limit, String message) {
        assertThatThrownBy(() -> Chart.render(memory(streams, limit))).hasMessageContaining(message);
    }

    @Test
    void shouldAcceptTheMemoryThatItAsksFor() {
        assertThatCode(() -> Chart.render(memory("1Gi", "4160Mi"))).doesNotThrowAnyException();
    }

    private static String memory(String streams, String limit) {
        return """
                config: {jetstream: {enabled: true, memoryStore: {enabled: true, maxSize: '%s'}}}
                container: {resources: {limits: {memory: %s}}}
                """.formatted(streams, limit);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "container: {env: {NATS_SERVER_JAVA_OPTS: -Xmx1800m}}",
                "container: {image: {repository: nats, tag: 2.15.1-alpine}}"
            })
    void shouldLeaveMemoryToWhoeverSetsItOtherwise(String values) {
        assertThatCode(() -> Chart.render(memory("1Gi", "2Gi"), values)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "container: {image: {repository: nats, digest: 'sha256:0123'}}",
                "container: {image: {repository: nats, fullImageName: 'nats:2.15.1'}}",
                "container: {image: {repository: nats}, merge: {image: 'nats:2.15.1'}}",
                "container: {image: {repository: registry.example.com/team/nats}}"
            })
    void shouldAcceptAnImageWithoutTagThatCanExist(String values) {
        assertThatCode(() -> Chart.render(values)).doesNotThrowAnyException();
    }

    @Test
    void shouldNameAllProblemsAtOnce() {
        assertThatThrownBy(() -> Chart.render("""
                        config: {nats: {tls: {enabled: true}}}
                        natsBox: {defaultContextName: app}
                        """))
                .hasMessageContaining("- config.nats.tls.enabled")
                .hasMessageContaining("- natsBox.defaultContextName");
    }

    /** What parent charts and YAML authors add. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "enabled: true",
                "global: {image: {tag: of another chart}, domain: example.com}",
                "x-limits: {memory: 1Gi}"
            })
    void shouldAcceptKeysThatAreNotForThisChart(String values) {
        assertThatCode(() -> Chart.render(values)).doesNotThrowAnyException();
    }
}
