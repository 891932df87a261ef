package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pod that tests a configuration before an upgrade. {@code .ci/check-chart} has Helm wait for it. */
class ConfigCheckTest {
    private static final String POD = "Pod/nats-config-check";
    private static final String INSTALLED = """
            Secret/certificate: {kind: Secret}
            Secret/logins: {data: {token: b2xk}}
            ServiceAccount/nats: {kind: ServiceAccount}
            StatefulSet/nats: {spec: {template: {spec: {priorityClassName: high, volumes: [{name: vault, csi: {driver: secrets}}]}}}}
            """;

    @Test
    void shouldTestTheNewConfigurationWithTheImageAndVariablesOfTheServers() {
        Release release = Chart.renderUpgrade(INSTALLED, """
                config: {merge: {max_payload: 7}, nats: {tls: {enabled: true, secretName: certificate}}}
                container: {image: {tag: next}, env: {TOKEN: {valueFrom: {secretKeyRef: {name: logins, key: token}}}}}
                """);

        assertThat(release.find("ConfigMap/nats-config-check", "data", "nats.conf"))
                .isEqualTo(release.conf());
        assertThat(Release.map(release.find(POD, "spec", "containers", 0)))
                .containsEntry("image", "nats-broker:next")
                .containsEntry("args", List.of("--config", "/etc/nats-config/nats.conf", "-t"))
                .containsEntry("volumeMounts", release.container("nats").get("volumeMounts"));
        assertThat(String.valueOf(release.find(POD, "spec")))
                .contains(
                        "configMap={name=nats-config-check}",
                        "secretName=certificate}",
                        "name=logins}",
                        "value=nats-0");
        assertThat(List.of(POD, "ConfigMap/nats-config-check"))
                .allMatch(key -> "pre-upgrade".equals(release.find(key, "metadata", "annotations", "hook")));
    }

    @Test
    void shouldBeSchedulableBesideTheServersAndGetNoClients() {
        Release release = Chart.renderUpgrade(INSTALLED, """
                config: {jetstream: {enabled: true}}
                serviceAccount: {enabled: true}
                container: {resources: {requests: {memory: 64Gi}}}
                podTemplate: {merge: {spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: []}}}}}
                """);

        assertThat(release.find(POD, "metadata", "labels", "app.kubernetes.io/component"))
                .isEqualTo("config-check");
        assertThat(Release.list(release.find(POD, "spec", "containers"))).hasSize(1);
        assertThat(Release.list(release.find(POD, "spec", "volumes")))
                .contains(Map.of("name", "nats-js", "emptyDir", Map.of()));
        assertThat(String.valueOf(release.find(POD, "spec")))
                .contains("serviceAccountName=nats")
                .doesNotContain("64Gi", "podAntiAffinity", "Probe");
    }

    @Test
    void shouldBringCopiesOfTheSecretsThatTheUpgradeAdds() {
        Release release = Chart.renderWithCheck("""
                container: {env: {TOKEN: {valueFrom: {secretKeyRef: {name: logins, key: token}}}}}
                extraResources:
                  - {apiVersion: v1, kind: Secret, metadata: {name: logins}, stringData: {token: new}}
                  - {apiVersion: v1, kind: Secret, metadata: {name: unused}}
                """);

        assertThat(release.find("Secret/logins-check", "stringData", "token")).isEqualTo("new");
        assertThat(String.valueOf(release.find(POD, "spec"))).contains("name=logins-check");
        assertThat(release.names()).contains("Secret/logins").doesNotContain("Secret/unused-check");
        assertThat(String.valueOf(release.container("nats"))).doesNotContain("-check");
    }

    @Test
    void shouldBringACopyOfAPullSecretThatTheUpgradeAdds() {
        Release release = Chart.renderUpgrade(INSTALLED, """
                global: {image: {pullSecretNames: [registry, certificate]}}
                extraResources: [{apiVersion: v1, kind: Secret, metadata: {name: registry}, type: kubernetes.io/dockerconfigjson}]
                """);

        assertThat(release.find("Secret/registry-check", "type")).isEqualTo("kubernetes.io/dockerconfigjson");
        assertThat(release.find(POD, "spec", "imagePullSecrets"))
                .isEqualTo(List.of(Map.of("name", "registry-check"), Map.of("name", "certificate")));
    }

    @Test
    void shouldKeepTheLabelsOfTheServersThatSelectNeitherThemNorASidecar() {
        Release release = Chart.renderWithCheck("""
                podTemplate: {merge: {metadata: {labels: {azure.workload.identity/use: "true", sidecar.istio.io/inject: "true", app: nats}}}}
                statefulSet: {merge: {spec: {selector: {matchLabels: {app: nats}}}}}
                """);

        assertThat(Release.map(release.find(POD, "metadata", "labels")))
                .containsEntry("azure.workload.identity/use", "true")
                .containsEntry("app.kubernetes.io/component", "config-check")
                .doesNotContainKeys("app", "sidecar.istio.io/inject");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config: {nats: {tls: {enabled: true, secretName: certificate}}}",
                "serviceAccount: {enabled: true}",
                "podTemplate: {merge: {spec: {serviceAccountName: nats}}}",
                "global: {image: {pullSecretNames: [certificate]}}",
                "podTemplate: {merge: {spec: {priorityClassName: high}}}",
                "podTemplate: {patch: [{op: add, path: /spec/volumes/-, value: {name: vault, csi: {driver: secrets}}}]}"
            })
    void shouldRunOnlyIfWhatItNeedsIsSeenToBeInstalled(String values) {
        assertThat(Chart.renderUpgrade(INSTALLED, values).names()).contains(POD);
        assertThat(Chart.renderUpgrade("{}", values).names()).noneMatch(name -> name.endsWith("-check"));
        assertThat(Chart.renderWithCheck(values).names()).noneMatch(name -> name.endsWith("-check"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "configCheck: {enabled: false}",
                "container: {image: {repository: nats, tag: 2.15.1}}",
                "container: {env: {TOKEN: {valueFrom: {secretKeyRef: {name: logins, key: added}}}}}",
                "{config: {nats: {tls: {enabled: true, secretName: issued}}}, extraResources: [{apiVersion: cert-manager.io/v1, kind: Certificate, metadata: {name: issued}}]}"
            })
    void shouldBeLeftOutWhereItCannotWork(String values) {
        assertThat(Chart.renderUpgrade(INSTALLED, values).names()).noneMatch(name -> name.endsWith("-check"));
    }
}
