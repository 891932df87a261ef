package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The volumes of one pod, as folders with the owners and modes that the kubelet gives them. Only those of claims outlast the pod. */
record PodVolumes(Release release, Path folder) {

    /** Makes the volumes of a new pod, and returns the options of Podman that mount them into the container. */
    List<String> mountInto(Map<String, Object> container) throws IOException {
        Map<Object, String> sources = new HashMap<>();
        for (Object claim : Release.list(release.statefulSet().get("volumeClaimTemplates"))) {
            Object name = Release.at(claim, "metadata", "name");
            sources.put(name, writable(Files.createDirectories(folder.resolve("claim-" + name))));
        }
        for (Object volume : Release.list(release.pod().get("volumes"))) {
            sources.put(Release.at(volume, "name"), create(Release.map(volume)));
        }
        List<String> options = new ArrayList<>();
        for (Object each : Release.list(container.get("volumeMounts"))) {
            Map<String, Object> mount = Release.map(each);
            assertThat(mount).containsOnlyKeys("name", "mountPath");
            options.add("--mount=type=bind," + sources.get(mount.get("name")) + ",target=" + mount.get("mountPath"));
        }
        return options;
    }

    private String create(Map<String, Object> volume) throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(folder), volume.get("name") + "-");
        if (volume.containsKey("emptyDir")) {
            return writable(directory);
        }
        assertThat(volume).as("a volume of a kind that this test can make").containsKey("configMap");
        Object files = release.find("ConfigMap/" + Release.at(volume, "configMap", "name"), "data");
        for (Map.Entry<String, Object> file : Release.map(files).entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue().toString());
        }
        Command.run("chmod", "-R", "a+rX", directory.toString());
        return "readonly=true,source=" + directory;
    }

    /** It belongs to root, so that the server can write to it only as a member of the pod's {@code fsGroup}. */
    private String writable(Path directory) {
        Command.run("chown", "0:" + Release.at(release.pod(), "securityContext", "fsGroup"), directory.toString());
        Command.run("chmod", "2775", directory.toString());
        return "source=" + directory;
    }
}
