package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

/** The objects that the chart rendered, by {@code Kind/name}. */
record Release(Map<String, Map<String, Object>> objects) {

    static Release parse(String yaml) {
        Map<String, Map<String, Object>> objects = new LinkedHashMap<>();
        for (Object document : new Yaml().loadAll(yaml)) {
            if (document != null) {
                Map<String, Object> object = map(document);
                String key = object.get("kind") + "/" + at(object, "metadata", "name");
                assertThat(objects.put(key, object)).as("second " + key).isNull();
            }
        }
        return new Release(objects);
    }

    Set<String> names() {
        return objects.keySet();
    }

    Map<String, Object> object(String key) {
        assertThat(objects).containsKey(key);
        return objects.get(key);
    }

    /** What stands at a path of an object; null if nothing does. A number is a place in a list. */
    @Nullable
    Object find(String key, Object... path) {
        return at(object(key), path);
    }

    Map<String, Object> statefulSet() {
        return map(find("StatefulSet/nats", "spec"));
    }

    Map<String, Object> pod() {
        return map(at(statefulSet(), "template", "spec"));
    }

    Map<String, Object> container(String name) {
        return list(pod().get("containers")).stream()
                .map(Release::map)
                .filter(container -> name.equals(container.get("name")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no container " + name));
    }

    /** The configuration file of the server. */
    String conf() {
        return String.valueOf(find("ConfigMap/nats-config", "data", "nats.conf"));
    }

    static @Nullable Object at(@Nullable Object node, Object... path) {
        Object found = node;
        for (Object step : path) {
            if (found instanceof Map<?, ?> map) {
                found = map.get(step);
            } else if (found instanceof List<?> list && step instanceof Integer index && index < list.size()) {
                found = list.get(index);
            } else {
                return null;
            }
        }
        return found;
    }

    @SuppressWarnings("unchecked")
    static Map<String, Object> map(@Nullable Object node) {
        assertThat(node).isInstanceOf(Map.class);
        return (Map<String, Object>) node;
    }

    @SuppressWarnings("unchecked")
    static List<Object> list(@Nullable Object node) {
        assertThat(node).isInstanceOf(List.class);
        return (List<Object>) node;
    }
}
