package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class MergeAndPatchTest {

    /** Switches on whatever there is, so that every object is rendered. */
    private static final String EVERYTHING = """
            config:
              jetstream: {enabled: true}
              websocket: {enabled: true, ingress: {enabled: true, hosts: [nats.example.com]}}
              resolver: {enabled: true}
            serviceAccount: {enabled: true}
            networkPolicy: {enabled: true}
            promExporter: {enabled: true, podMonitor: {enabled: true}}
            metrics: {podMonitor: {enabled: true}, dashboard: {enabled: true}}
            natsBox: {serviceAccount: {enabled: true}, contexts: {app: {creds: {contents: secret}}}}
            """;

    @ParameterizedTest
    @CsvSource({
        "statefulSet, StatefulSet/nats",
        "service, Service/nats",
        "headlessService, Service/nats-headless",
        "configMap, ConfigMap/nats-config",
        "podDisruptionBudget, PodDisruptionBudget/nats",
        "serviceAccount, ServiceAccount/nats",
        "networkPolicy, NetworkPolicy/nats",
        "config.websocket.ingress, Ingress/nats-ws",
        "promExporter.podMonitor, PodMonitor/nats",
        "metrics.podMonitor, PodMonitor/nats-metrics",
        "metrics.dashboard, ConfigMap/nats-dashboard",
        "natsBox.deployment, Deployment/nats-box",
        "natsBox.serviceAccount, ServiceAccount/nats-box",
        "natsBox.contextsSecret, Secret/nats-box-contexts",
        "natsBox.contentsSecret, Secret/nats-box-contents"
    })
    void shouldChangeEachObject(String values, String object) {
        // when
        Release release = Chart.render(EVERYTHING, nest(values, "metadata: {annotations: {by: merge}}", "/metadata"));

        // then
        assertThat(release.find(object, "metadata", "annotations")).isEqualTo(Map.of("by", "merge"));
        assertThat(release.find(object, "metadata", "labels", "by")).isEqualTo("patch");
    }

    @ParameterizedTest
    @CsvSource({
        "podTemplate, StatefulSet/nats, spec/template/metadata",
        "natsBox.podTemplate, Deployment/nats-box, spec/template/metadata",
        "config.jetstream.fileStore.pvc, StatefulSet/nats, spec/volumeClaimTemplates/0/metadata",
        "config.resolver.pvc, StatefulSet/nats, spec/volumeClaimTemplates/1/metadata"
    })
    void shouldChangeWhatStandsWithinObjects(String values, String object, String place) {
        // when
        Release release =
                Chart.render(EVERYTHING, nest(values, "metadata: {annotations: {by: merge}, labels: {}}", "/metadata"));

        // then
        Object metadata = release.find(object, path(place));
        assertThat(Release.at(metadata, "annotations", "by")).isEqualTo("merge");
        assertThat(Release.at(metadata, "labels", "by")).isEqualTo("patch");
    }

    @ParameterizedTest
    @CsvSource({
        "container, StatefulSet/nats, 0",
        "reloader, StatefulSet/nats, 1",
        "promExporter, StatefulSet/nats, 2",
        "natsBox.container, Deployment/nats-box, 0"
    })
    void shouldChangeEachContainer(String values, String object, int number) {
        // when
        Release release = Chart.render(EVERYTHING, nest(values, "labels: {}, stdin: true", ""));

        // then
        Object container = release.find(object, "spec", "template", "spec", "containers", number);
        assertThat(Release.at(container, "stdin")).isEqualTo(true);
        assertThat(Release.at(container, "labels", "by")).isEqualTo("patch");
    }

    @Test
    void shouldJoinMapsReplaceTheRestAndRemoveWhatIsNull() {
        // when
        Release release = Chart.render("""
                podTemplate:
                  merge:
                    spec:
                      securityContext: {fsGroup: 2000, runAsUser: null}
                      volumes: [{name: only}]
                """);

        // then
        assertThat(Release.map(release.pod().get("securityContext")))
                .containsEntry("fsGroup", 2000)
                .containsEntry("runAsNonRoot", true)
                .doesNotContainKey("runAsUser");
        assertThat(release.pod()).containsEntry("volumes", List.of(Map.of("name", "only")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{op: add, path: /list/0, value: x} | [x, a, b]",
                "{op: add, path: /list/2, value: x} | [a, b, x]",
                "{op: add, path: /list/-, value: x} | [a, b, x]",
                "{op: replace, path: /list/1, value: x} | [a, x]",
                "{op: remove, path: /list/0} | [b]",
                "{op: move, from: /list/0, path: /list/1} | [b, a]",
                "{op: copy, from: /list/0, path: /list/-} | [a, b, a]",
                "{op: copy, from: /with~1slash~0, path: /list} | [c]",
                "{op: add, path: /list, value: [x]} | [x]",
                "{op: test, path: /list/0, value: a} | [a, b]",
                "{op: add, path: /deep/0/0/list, value: 1}, {op: move, from: /deep/0, path: /list} | [{list: 1}]"
            })
    void shouldPatchAsTheStandardSays(String steps, String list) {
        // when
        Release release = Chart.render("""
                extraResources: [{kind: Expected, metadata: {name: it}, list: %s}]
                statefulSet:
                  merge: {list: [a, b], with/slash~: [c], deep: [[{}]]}
                  patch: [%s]
                """.formatted(list, steps));

        // then
        assertThat(release.find("StatefulSet/nats", "list")).isEqualTo(release.find("Expected/it", "list"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{op: replace, path: /no/where, value: 1} | service.patch[0]: there is nothing at /no/where",
                "{op: remove, path: /spec/ports/7} | service.patch[0]: there is nothing at /spec/ports/7",
                "{op: add, path: /spec/ports/2, value: 1} | service.patch[0]: there is nothing at /spec/ports/2",
                "{op: test, path: /kind, value: Pod} | service.patch[0] expects \"Pod\" at /kind, where \"Service\" stands",
                "{op: put, path: /kind, value: Pod} | service.patch[0].op is put; use add, remove, replace, move, copy or test",
                "{op: add, path: kind, value: Pod} | service.patch[0]: \"kind\" is no JSON pointer; it must begin with a slash",
                "{path: /kind} | service.patch[0] must have \"op\" and \"path\""
            })
    void shouldSayWhichStepOfAPatchIsWrong(String step, String message) {
        assertThatThrownBy(() -> Chart.render("service: {patch: [%s]}".formatted(step)))
                .hasMessageContaining(message);
    }

    /** Values with a merge, and a patch that adds a label. */
    private static String nest(String path, String merge, String metadata) {
        StringBuilder yaml = new StringBuilder();
        String[] keys = path.split("\\.");
        for (int depth = 0; depth < keys.length; depth++) {
            yaml.append("  ".repeat(depth)).append(keys[depth]).append(":\n");
        }
        String indent = "  ".repeat(keys.length);
        return yaml.append(indent)
                .append("merge: {" + merge + "}\n")
                .append(indent)
                .append("patch: [{op: add, path: " + metadata + "/labels/by, value: patch}]\n")
                .toString();
    }

    private static Object[] path(String text) {
        return List.of(text.split("/")).stream()
                .map(step -> step.matches("\\d+") ? (Object) Integer.valueOf(step) : step)
                .toArray();
    }
}
