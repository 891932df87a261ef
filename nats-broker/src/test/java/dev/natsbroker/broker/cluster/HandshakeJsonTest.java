package dev.natsbroker.broker.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.natsbroker.broker.json.GoJson;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

@Tag("full")
class HandshakeJsonTest {
    private static final byte[] INFO = """
            {"z":1,"a":[true,null,-1.5e3,1e999,{"b":[]}],"long":12345678901,"big":123456789012345678901,
             "text":"<é\\u2028\\n\\"😀","z":2}\
            """.getBytes(UTF_8);

    @Test
    void shouldForwardUnknownFieldsAsTheMapperWould() {
        PeerHandshake read = requireNonNull(PeerHandshake.read(INFO, 0, INFO.length));

        assertThat(read.json()).isEqualTo(GoJson.compactText(GoJson.tree(INFO)));
        assertThat(read.number("z")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "1", "{", "{\"a\":", "{\"a\":[", "{\"a\":[1,", "{\"a\"}", "{} {}", "{}x"})
    void shouldReadNothingButOneObject(String text) {
        assertThat(PeerHandshake.read(text.getBytes(UTF_8), 0, text.length())).isNull();
    }

    @Test
    void shouldRejectDeepNesting() {
        byte[] deep = ("{\"a\":" + "[".repeat(100_000)).getBytes(UTF_8);

        assertThat(PeerHandshake.read(deep, 0, deep.length)).isNull();
    }

    /** The first handshake of a process loads these classes on an event loop, while the other server's timeout runs. */
    @Test
    void shouldLoadFewClasses() throws IOException, ReflectiveOperationException {
        URL[] path = Stream.of(PeerHandshake.class, JsonNode.class, JsonParser.class, JsonProperty.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        List<String> loaded = new ArrayList<>();
        try (URLClassLoader fresh = new URLClassLoader(path, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                loaded.add(name);
                return super.findClass(name);
            }
        }) {
            Object read = fresh.loadClass(PeerHandshake.class.getName())
                    .getMethod("read", byte[].class, int.class, int.class)
                    .invoke(null, INFO, 0, INFO.length);

            assertThat(String.valueOf(read)).startsWith("{\"z\":2");
        }
        assertThat(loaded.size()).isLessThan(200);
    }
}
