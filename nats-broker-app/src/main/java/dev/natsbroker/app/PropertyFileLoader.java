package dev.natsbroker.app;

import dev.natsbroker.autoconfigure.binding.Placeholders;
import dev.natsbroker.broker.runtime.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.AbstractResource;
import org.springframework.core.io.Resource;

/** Takes the place of Spring Boot's loaders, which read properties as Latin-1, and quote a faulty line of YAML with its password. */
abstract class PropertyFileLoader implements PropertySourceLoader, Ordered {

    /** Stands for the file itself, because Spring Boot reports nothing about a file without active properties. */
    static final class Receipt extends MapPropertySource {
        final boolean isBlank;

        /** The names that the file refers to, also in the documents of inactive profiles. */
        final Set<String> placeholders;

        Receipt(String name, boolean isBlank, List<PropertySource<?>> documents) {
            super(name + " (receipt)", Map.of());
            this.isBlank = isBlank;
            this.placeholders = Placeholders.in(documents);
        }
    }

    /** @param utf8 the file in that encoding */
    abstract List<PropertySource<?>> parse(String name, Resource utf8) throws IOException;

    @Override
    public List<PropertySource<?>> load(String name, Resource resource) throws IOException {
        return load(name, resource, null);
    }

    @Override
    public List<PropertySource<?>> load(String name, Resource resource, @Nullable Charset encoding) throws IOException {
        String file = resource.isFile() ? resource.getFile().getPath() : resource.getDescription();
        byte[] bytes = resource.getContentAsByteArray();
        List<PropertySource<?>> sources = new ArrayList<>();
        if (file.endsWith(".xml") && bytes.length > 0) { // it declares its own encoding
            sources.addAll(new PropertiesPropertySourceLoader().load(name, resource, encoding));
            sources.add(new Receipt(name, false, sources));
            return sources;
        }
        String text = encoding == null ? decode(file, SavedText.toUtf8(bytes)) : new String(bytes, encoding);
        if (!text.isBlank()) {
            sources.addAll(parse(name, new Text(file, text)));
        }
        sources.add(new Receipt(name, text.isBlank(), sources));
        return sources;
    }

    private static String decode(String file, byte[] bytes) {
        CharBuffer text = CharBuffer.allocate(bytes.length);
        if (StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes), text, true)
                .isError()) {
            throw new UnusableOptionsException(
                    positionAfter(file, text.flip().toString()) + ": not valid UTF-8; save the file as UTF-8");
        }
        return text.flip().toString();
    }

    /** The position, as {@code file:line:column}, of the character that follows the start of a file. */
    static String positionAfter(String file, String start) {
        long line = start.chars().filter(c -> c == '\n').count() + 1;
        return file + ":" + line + ":" + (start.length() - start.lastIndexOf('\n'));
    }

    /** A file as it was read, so that all checks see the same text. */
    private static final class Text extends AbstractResource {
        private final String file;
        private final byte[] bytes;

        Text(String file, String text) {
            this.file = file;
            this.bytes = text.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String getDescription() {
            return file;
        }

        @Override
        public InputStream getInputStream() {
            return new ByteArrayInputStream(bytes);
        }
    }

    static final class OfProperties extends PropertyFileLoader {
        private final PropertySourceLoader parser = new PropertiesPropertySourceLoader();

        @Override
        public String[] getFileExtensions() {
            return parser.getFileExtensions();
        }

        /** First, as in Spring Boot, where this order gives properties precedence over YAML. */
        @Override
        public int getOrder() {
            return 0;
        }

        @Override
        List<PropertySource<?>> parse(String name, Resource utf8) throws IOException {
            return parser.load(name, utf8, StandardCharsets.UTF_8);
        }
    }

    static final class OfYaml extends PropertyFileLoader {
        private final PropertySourceLoader parser = new YamlPropertySourceLoader();

        @Override
        public String[] getFileExtensions() {
            return parser.getFileExtensions();
        }

        @Override
        public int getOrder() {
            return 1;
        }

        @Override
        List<PropertySource<?>> parse(String name, Resource utf8) throws IOException {
            try {
                return parser.load(name, utf8);
            } catch (RuntimeException e) {
                // Without the cause, which quotes the file.
                throw new UnusableOptionsException(
                        YamlErrors.explain(e, utf8.getDescription(), utf8.getContentAsString(StandardCharsets.UTF_8)));
            }
        }
    }
}
