package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The resources that clients connect through: services, ingress, network policy, nats-box. */
@Tag("full")
class ConnectionsTest {

    @Test
    void shouldOfferThePortsThatAreOnInBothPlaces() {
        // when
        Release release = Chart.render("""
                config: {nats: {port: 5222}, leafnodes: {enabled: true}, websocket: {enabled: true}}
                service:
                  ports: {nats: {port: 4222, nodePort: 30222}, leafnodes: {enabled: false}, mqtt: {enabled: true}, monitor: {enabled: true}}
                """);

        // then
        assertThat(release.find("Service/nats", "spec", "ports"))
                .isEqualTo(List.of(
                        Map.of(
                                "name",
                                "nats",
                                "port",
                                4222,
                                "targetPort",
                                "nats",
                                "appProtocol",
                                "tcp",
                                "nodePort",
                                30222),
                        Map.of("name", "websocket", "port", 8080, "targetPort", "websocket", "appProtocol", "http"),
                        Map.of("name", "monitor", "port", 8222, "targetPort", "monitor", "appProtocol", "http")));
        assertThat(Release.list(release.find("Service/nats-headless", "spec", "ports")))
                .extracting(port -> Release.at(port, "name"), port -> Release.at(port, "port"))
                .containsExactly(
                        tuple("nats", 5222),
                        tuple("leafnodes", 7422),
                        tuple("websocket", 8080),
                        tuple("monitor", 8222));
    }

    @Test
    void shouldLeadHostsToTheWebSocketPort() {
        // when
        Release release = Chart.render("""
                config:
                  websocket:
                    enabled: true
                    ingress: {enabled: true, hosts: [a.example.com, b.example.com], className: nginx, tlsSecretName: hosts}
                """);

        // then
        Map<String, Object> spec = Release.map(release.find("Ingress/nats-ws", "spec"));
        assertThat(spec)
                .containsEntry("ingressClassName", "nginx")
                .containsEntry(
                        "tls",
                        List.of(Map.of("secretName", "hosts", "hosts", List.of("a.example.com", "b.example.com"))));
        assertThat(Release.at(spec, "rules", 1))
                .isEqualTo(Map.of(
                        "host",
                        "b.example.com",
                        "http",
                        Map.of(
                                "paths",
                                List.of(Map.of(
                                        "path",
                                        "/",
                                        "pathType",
                                        "Exact",
                                        "backend",
                                        Map.of(
                                                "service",
                                                Map.of("name", "nats", "port", Map.of("name", "websocket"))))))));
    }

    @Test
    void shouldKeepRoutesAndMonitoringToThoseWhoNeedThem() {
        // given
        Map<String, Object> prometheus =
                Map.of("namespaceSelector", Map.of("matchLabels", Map.of("name", "monitoring")));

        // when
        Release open = Chart.render("networkPolicy: {enabled: true}");
        Release closed = Chart.render("""
                config: {cluster: {enabled: true}}
                promExporter: {enabled: true}
                networkPolicy:
                  enabled: true
                  clients: [{podSelector: {matchLabels: {nats: client}}}]
                  monitoring: [{namespaceSelector: {matchLabels: {name: monitoring}}}]
                """);

        // then
        assertThat(open.find("NetworkPolicy/nats", "spec", "ingress"))
                .isEqualTo(List.of(Map.of("ports", List.of(Map.of("port", "nats")))));
        assertThat(closed.find("NetworkPolicy/nats", "spec", "ingress"))
                .isEqualTo(List.of(
                        Map.of(
                                "ports",
                                List.of(Map.of("port", "nats")),
                                "from",
                                List.of(Map.of("podSelector", Map.of("matchLabels", Map.of("nats", "client"))))),
                        Map.of(
                                "ports",
                                List.of(Map.of("port", "cluster")),
                                "from",
                                List.of(Map.of(
                                        "podSelector",
                                        Release.map(closed.find("StatefulSet/nats", "spec", "selector"))))),
                        Map.of(
                                "ports",
                                List.of(Map.of("port", "monitor"), Map.of("port", "prom-metrics")),
                                "from",
                                List.of(prometheus))));
    }

    @Test
    void shouldGiveEachContextItsCredentials() {
        // when
        Release release = Chart.render("""
                tlsCA: {enabled: true, configMapName: authority}
                config: {nats: {tls: {enabled: true, secretName: server}}}
                natsBox:
                  defaultContextName: app
                  contexts:
                    app: {creds: {contents: "creds of app"}, merge: {description: The application}}
                    admin: {nkey: {secretName: admin-key, key: seed}, tls: {secretName: admin-tls, dir: /certs/}}
                """);

        // then
        assertThat(context(release, "default"))
                .isEqualTo(Map.of("url", "nats://nats", "ca", "/etc/nats-ca-cert/ca.crt"));
        assertThat(context(release, "app"))
                .containsEntry("creds", "/etc/nats-contents/app.creds")
                .containsEntry("description", "The application");
        assertThat(release.find("Secret/nats-box-contents", "stringData"))
                .isEqualTo(Map.of("app.creds", "creds of app"));
        assertThat(context(release, "admin"))
                .containsEntry("nkey", "/etc/nats-nkeys/admin/seed")
                .containsEntry("cert", "/certs/tls.crt")
                .containsEntry("key", "/certs/tls.key");
        assertThat(Release.list(release.find(
                        "Deployment/nats-box", "spec", "template", "spec", "containers", 0, "volumeMounts")))
                .contains(
                        Map.of("name", "contents", "mountPath", "/etc/nats-contents"),
                        Map.of("name", "ctx-admin-nkey", "mountPath", "/etc/nats-nkeys/admin"),
                        Map.of("name", "ctx-admin-tls", "mountPath", "/certs"),
                        Map.of("name", "tls-ca", "mountPath", "/etc/nats-ca-cert"));
    }

    private static Map<String, Object> context(Release release, String name) {
        return new Yaml().load(String.valueOf(release.find("Secret/nats-box-contexts", "stringData", name + ".json")));
    }

    @Test
    void shouldOpenTheConsoleOnlyToItsPeers() {
        String values = "config: {console: {enabled: true}, nats: {tls: {enabled: true, secretName: server}}}";

        Release closed = Chart.render(values, "networkPolicy: {enabled: true}");
        Release open = Chart.render(values, "networkPolicy: {enabled: true, console: [{podSelector: {}}]}");

        assertThat(Release.list(closed.find("Service/nats", "spec", "ports")))
                .contains(Map.of("name", "console", "port", 8280, "targetPort", "console", "appProtocol", "https"));
        assertThat(closed.find("NetworkPolicy/nats", "spec")).asString().doesNotContain("console");
        assertThat(open.find("NetworkPolicy/nats", "spec"))
                .asString()
                .contains("{from=[{podSelector={}}], ports=[{port=console}]}");
    }

    @Test
    void shouldMountTheCertificateOfTheConsole() {
        Release release = Chart.render("config: {console: {enabled: true, tls: {enabled: true, secretName: web}}}");

        assertThat(release.conf()).contains("/etc/nats-certs/console/tls.crt");
        assertThat(release.container("nats").get("volumeMounts")).asString().contains("/etc/nats-certs/console");
    }
}
