package dev.natsbroker.autoconfigure.binding;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.io.Resource;

/**
 * Reads the files that properties come from. Only their raw content distinguishes {@code 0123} from {@code 83}, or {@code >} from {@code []}:
 * a property source has the same value for both. Confined to the thread of one binding.
 */
final class SourceFiles {
    private static final Pattern LINE_BREAK = Pattern.compile("\\R");

    /** A value up to whitespace or the end of its element, after YAML's anchor and tag. */
    private static final Pattern VALUE = Pattern.compile("(?:[&!]\\S*\\s+){0,2}([^\\s,\\]}]*)");

    private final Map<Resource, String> texts = new HashMap<>();

    /** The first word of the value as it is written; empty if the file cannot be read again, null if there is no file. */
    @Nullable
    String firstWord(ConfigurationProperty property) {
        TextResourceOrigin origin = originOf(property);
        TextResourceOrigin.Location location = origin == null ? null : origin.getLocation();
        String text = textOf(property);
        if (location == null || text == null) {
            return null;
        }
        int offset = 0;
        Matcher lineBreak = LINE_BREAK.matcher(text);
        for (int line = 0; line < location.getLine() && lineBreak.find(); line++) {
            offset = lineBreak.end();
        }
        for (int column = 0; column < location.getColumn() && offset < text.length(); column++) {
            offset = text.offsetByCodePoints(offset, 1);
        }
        Matcher value = VALUE.matcher(text).region(offset, text.length());
        return value.lookingAt() ? value.group(1) : "";
    }

    /** The content of a property's file; empty if it cannot be read again, null if there is no file. */
    @Nullable
    String textOf(ConfigurationProperty property) {
        TextResourceOrigin origin = originOf(property);
        Resource resource = origin == null ? null : origin.getResource();
        return resource == null ? null : texts.computeIfAbsent(resource, SourceFiles::read);
    }

    private static @Nullable TextResourceOrigin originOf(ConfigurationProperty property) {
        Origin origin = property.getOrigin();
        while (origin instanceof PropertySourceOrigin wrapper) {
            origin = wrapper.getOrigin();
        }
        return origin instanceof TextResourceOrigin inFile ? inFile : null;
    }

    /**
     * Decodes as the YAML parser does: UTF-8, or UTF-16 after its byte order mark. An application need not have that parser or the broker, so
     * neither one's reader can be used.
     */
    private static String read(Resource resource) {
        try {
            byte[] bytes = resource.getContentAsByteArray();
            boolean isUtf16 = bytes.length > 0 && (bytes[0] == (byte) 0xFE || bytes[0] == (byte) 0xFF);
            String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (IOException | IllegalStateException e) { // IllegalStateException: the resource can be read only once
            return "";
        }
    }
}
