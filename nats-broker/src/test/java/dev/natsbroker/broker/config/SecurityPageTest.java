package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keeps the promise of the pages on security that each {@code nats.conf} works as it stands. */
@Tag("full")
class SecurityPageTest {
    private static final List<Path> PAGES = List.of(
            Path.of("../docs/security.md"),
            Path.of("../docs/auth-callout.md"),
            Path.of("../docs/reference/security.md"));
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```([\\w ]*)$(.*?)^```$");

    /** The blocks that name no language, without what is meant for the proxy. */
    static List<String> examples() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path page : PAGES) {
            text.append(Files.readString(page));
        }
        List<String> examples = BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).isEmpty())
                .map(block -> block.group(2).replaceFirst("(?s)# haproxy\\.cfg.*", ""))
                .toList();
        assertThat(examples).hasSizeGreaterThanOrEqualTo(8);
        return examples;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void shouldPassTheChecksOfAStart(String example) {
        String conf = example.replace("server.pem", file("server-ec.pem"))
                .replace("server.key", file("server-ec-key.pem"))
                .replace("clients.pem", file("ca.pem"));

        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options();

        assertThatNoException().isThrownBy(NatsBroker.builder().options(options)::check);
    }

    private static String file(String name) {
        return "'" + TlsFiles.path(name) + "'";
    }
}
