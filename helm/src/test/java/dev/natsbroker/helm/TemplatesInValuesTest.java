package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class TemplatesInValuesTest {

    @Test
    void shouldReplaceThem() {
        // when
        Release release = Chart.render("""
                service: {name: {$tplYaml: '{{ include "nats.fullname" . }}-clients'}}
                config:
                  websocket: {enabled: true}
                extraResources:
                  - kind: VirtualService
                    metadata:
                      name: web
                      labels:
                        $tplYaml: |
                          {{ include "nats.labels" $ }}
                    selector:
                      any:
                        $tplYamlSpread: |
                          {{ include "nats.selectorLabels" $ | nindent 4 }}
                    hosts:
                      - {$tplYaml: "{{ .Values.service.name }}"}
                      - $tplYamlSpread: |
                          - {{ .Values.headlessService.name }}
                          - {{ include "nats.namespace" . }}
                      - last
                    nothing: [{$tplYamlSpread: "{{ if false }}- 1{{ end }}"}]
                    port: {$tplYaml: "{{ .Values.config.websocket.port }}"}
                """);

        // then
        assertThat(release.names()).contains("Service/nats-clients");
        Map<String, Object> web = release.object("VirtualService/web");
        assertThat(web)
                .containsEntry("hosts", List.of("nats-clients", "nats-headless", "messaging", "last"))
                .containsEntry("nothing", List.of())
                .containsEntry("port", 8080)
                .containsEntry("selector", release.find("StatefulSet/nats", "spec", "selector", "matchLabels"));
        assertThat(Release.at(web, "metadata", "labels"))
                .isEqualTo(release.find("StatefulSet/nats", "metadata", "labels"));
    }

    /** What Helm prints or runs later, and therefore leaves out when it renders; here as objects of a chart with one template more. */
    @Nested
    class RenderedLater {
        @TempDir
        Path chart;

        @BeforeEach
        void copyTheChart() throws IOException {
            try (Stream<Path> files = Files.walk(Chart.FOLDER)) {
                for (Path file : (Iterable<Path>) files::iterator) {
                    Path copy = chart.resolve(Chart.FOLDER.relativize(file).toString());
                    if (Files.isRegularFile(file)) {
                        Files.createDirectories(copy.getParent());
                        Files.copy(file, copy);
                    }
                }
            }
            Files.writeString(chart.resolve("templates/later.yaml"), """
                    {{ include "nats.prepare" . }}
                    kind: Notes
                    metadata: {name: it}
                    text: {{ include "nats.notes" . | toJson }}
                    ---
                    {{ include "natsBox.test" . | replace "helm.sh/hook" "hook" }}
                    """);
        }

        @ParameterizedTest
        @CsvSource(
                delimiter = '|',
                value = {
                    "{} | connect to nats://nats.messaging:4222",
                    "{} | exec -it deploy/nats-box -- nats rtt",
                    "{service: {enabled: false}, namespaceOverride: other} | connect to nats://nats-headless.other:4222",
                    "{} | Note: container.resources.limits.memory is not set",
                    "container: {image: {repository: nats, tag: 2.15.1}} | Note: the image nats:2.15.1 is the official nats-server",
                    "config: {jetstream: {enabled: true, fileStore: {pvc: {enabled: false}}}} | Note: streams have no volume",
                    "config: {jetstream: {enabled: true, fileStore: {maxSize: 11Gi}}} | Note: streams may take 11Gi, more than their volume",
                    "tlsCA: {enabled: true} | Note: tlsCA.enabled does nothing without",
                    "config: {resolver: {enabled: true}} | Note: config.resolver keeps the accounts of an operator, and there is none",
                    "config: {websocket: {enabled: true, ingress: {enabled: true}}} | Note: config.websocket.ingress does nothing without",
                    "promExporter: {enabled: true, podMonitor: {enabled: true, labels: {release: a}}} | Note: promExporter.podMonitor.labels is ignored",
                    "service: {ports: {promExporter: {enabled: true}}} | Note: service.ports.promExporter is ignored",
                    "podTemplate: {merge: {spec: {terminationGracePeriodSeconds: 20}}} | are given 30 seconds to move on"
                })
        void shouldTellWhatToDoNext(String values, String text) {
            assertThat(Chart.render(chart, values).find("Notes/it", "text"))
                    .asString()
                    .contains(text);
        }

        @Test
        void shouldHaveNothingToAddToGoodValues() {
            // when
            Release release = Chart.render(chart, """
                    config:
                      jetstream: {enabled: true}
                      websocket: {enabled: true, ingress: {enabled: true, hosts: [a.example.com]}}
                      resolver: {enabled: true}
                      merge: {$include: operator.conf}
                    container: {resources: {limits: {memory: 1Gi}}}
                    """);

            // then
            assertThat(release.find("Notes/it", "text")).asString().doesNotContain("Note:");
        }

        @Test
        void shouldTestTheConnection() {
            // when
            Release release = Chart.render(chart, "");

            // then
            assertThat(release.find("Pod/nats-test-connection", "spec", "containers", 0, "args"))
                    .isEqualTo(List.of("nats", "rtt"));
            assertThat(release.find("Pod/nats-test-connection", "metadata", "annotations", "hook"))
                    .isEqualTo("test");
        }
    }
}
