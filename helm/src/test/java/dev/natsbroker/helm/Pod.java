package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Does for the server's container in one pod what the kubelet would do with the rendered chart. It fails on a setting that it does not
 * apply, so that none is taken for tested. The sidecars do not run, because their images are in a registry.
 */
final class Pod {

    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final Release release;
    private final Map<String, Object> spec;
    private final PodNetwork network;
    private final PodVolumes volumes;
    private final int ordinal;

    Pod(Release release, PodNetwork network, int ordinal, Path folder) {
        this.release = release;
        this.spec = release.container("nats");
        this.network = network;
        this.ordinal = ordinal;
        this.volumes = new PodVolumes(release, folder.resolve(name()));
    }

    String name() {
        return network.podName(ordinal);
    }

    Container container() {
        return new Container(name());
    }

    String clientUrl() {
        return "nats://" + addressOf("nats");
    }

    void start() throws IOException {
        assertThat(spec).doesNotContainKeys("command", "envFrom", "workingDir");
        Map<String, String> environment = environment();
        List<String> options = new ArrayList<>(network.options(ordinal));
        options.addAll(securityOptions());
        options.addAll(volumes.mountInto(spec));
        environment.forEach((name, value) -> options.add("--env=" + name + '=' + value));
        List<String> arguments = Release.list(spec.get("args")).stream()
                .map(argument -> expand(argument, environment))
                .toList();
        Container.start(name(), options, arguments);
    }

    /** Waits for the startup probe, after which the other two must pass. */
    void awaitReady() {
        for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
            Await.success(() -> probe + " of " + name() + "\n" + container().log(), () -> probe(probe));
        }
    }

    /** Runs the hook before the stop, then stops the container within the grace period, and returns its exit status. */
    int terminate() {
        List<String> hook = Release.list(Release.at(spec, "lifecycle", "preStop", "exec", "command")).stream()
                .map(Object::toString)
                .toList();
        Command result = container().execute(hook);
        // The end of the server ends its container, and kills a hook that still waits for it.
        assertThat(result.status()).as("status of the hook: " + result.output()).isIn(0, 128 + 9);
        return container().stop(Duration.ofSeconds((Integer) release.pod().get("terminationGracePeriodSeconds")));
    }

    private String probe(String kind) throws IOException, InterruptedException {
        Map<String, Object> get = Release.map(Release.at(spec, kind, "httpGet"));
        String scheme = get.get("scheme").toString().toLowerCase(Locale.ROOT);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(scheme + "://" + addressOf(get.get("port")) + get.get("path")))
                .timeout(Duration.ofSeconds((Integer) Release.at(spec, kind, "timeoutSeconds")))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 400) {
            throw new IOException(response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    private String addressOf(Object portName) {
        return Release.list(spec.get("ports")).stream()
                .filter(port -> portName.equals(Release.at(port, "name")))
                .map(port -> network.address(ordinal) + ':' + Release.at(port, "containerPort"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the container has no port " + portName));
    }

    private List<String> securityOptions() {
        Map<String, Object> context =
                new LinkedHashMap<>(Release.map(release.pod().get("securityContext")));
        context.putAll(Release.map(spec.get("securityContext")));
        List<String> options = new ArrayList<>(List.of(
                "--user=" + context.remove("runAsUser") + ':' + context.remove("runAsGroup"),
                "--group-add=" + context.remove("fsGroup"),
                "--read-only=" + context.remove("readOnlyRootFilesystem"),
                "--security-opt=no-new-privileges=" + Boolean.FALSE.equals(context.remove("allowPrivilegeEscalation")),
                // With shared processes, the server is not the first one.
                "--init=" + release.pod().get("shareProcessNamespace"),
                // What Podman adds, and Kubernetes does not: writable /run and /tmp, the image's volumes, and an entry
                // in /etc/passwd.
                "--read-only-tmpfs=false",
                "--image-volume=ignore",
                "--passwd=false"));
        Release.list(Release.at(context.remove("capabilities"), "drop"))
                .forEach(capability -> options.add("--cap-drop=" + capability));
        assertThat(context.remove("seccompProfile"))
                .isEqualTo(Map.of("type", "RuntimeDefault")); // Podman's default too
        assertThat(context)
                .as("the rest of the security context")
                .containsOnlyKeys("fsGroupChangePolicy", "runAsNonRoot");
        return options;
    }

    private Map<String, String> environment() {
        Map<String, String> environment = new LinkedHashMap<>();
        for (Object variable : Release.list(spec.get("env"))) {
            Object value = Release.at(variable, "value");
            environment.put(
                    String.valueOf(Release.at(variable, "name")),
                    value == null
                            ? field(Release.at(variable, "valueFrom", "fieldRef", "fieldPath"))
                            : expand(value, environment));
        }
        return environment;
    }

    private String field(@Nullable Object path) {
        assertThat(path).as("the source of a variable").isEqualTo("metadata.name");
        return name();
    }

    private static String expand(Object text, Map<String, String> environment) {
        return VARIABLE.matcher(text.toString())
                .replaceAll(found -> Matcher.quoteReplacement(environment.getOrDefault(found.group(1), found.group())));
    }
}
