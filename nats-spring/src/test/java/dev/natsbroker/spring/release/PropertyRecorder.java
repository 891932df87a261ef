package dev.natsbroker.spring.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writes a list for {@link ReleasedPropertiesContract}. The arguments are a module's metadata and the file for the list. */
final class PropertyRecorder {
    private PropertyRecorder() {}

    public static void main(String[] arguments) throws IOException {
        Path list = Path.of(arguments[1]).toAbsolutePath();
        Files.createDirectories(list.getParent());
        Files.write(list, read(Path.of(arguments[0])).values());
    }

    /** For each name, a line with name, type, and the default as JSON if there is one. */
    static Map<String, String> read(Path metadata) {
        Map<String, String> lines = new TreeMap<>();
        for (JsonNode property : JsonMapper.shared().readTree(metadata).path("properties")) {
            String name = property.path("name").asString();
            String line = name + ' ' + property.path("type").asString();
            lines.put(name, property.has("defaultValue") ? line + " = " + property.get("defaultValue") : line);
        }
        return lines;
    }
}
