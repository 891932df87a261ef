package dev.natsbroker.spring.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In all Spring modules, only the package {@code client} reaches below the public API of jnats. */
@Tag("full")
class ClientBorderTest {
    private static final Path CLIENT = Path.of("../nats-spring/src/main/java/dev/natsbroker/spring/client");

    /** The signatures of jnats' public API force these on every user. */
    private static final Set<String> IN_SIGNATURES = Set.of(
            "AckType",
            "Headers",
            "JsonParseException",
            "JsonSerializable",
            "JsonValue",
            "NatsJetStreamMetaData",
            "NatsKeyValueWatchSubscription",
            "NatsMessage",
            "NatsObjectStoreWatchSubscription",
            "Status");

    /** Constants and pure functions of formats that NATS has fixed. They know nothing of a connection, and have no behaviour to change. */
    private static final Set<String> OF_FORMATS = Set.of(
            "Digester",
            "Encoding",
            "JsonParser",
            "JsonValueUtils",
            "JwtUtils",
            "NatsJetStreamClientError",
            "NatsJetStreamConstants",
            "NatsKeyValueUtil",
            "NatsObjectStoreUtil");

    private static final Pattern INTERNAL = Pattern.compile("io\\.nats\\.client\\.(?:impl|support)\\.([\\w*]+)");
    private static final Pattern EXTENDS = Pattern.compile(
            "(?<!\\? )extends (?:NatsMessage|Headers|NatsJetStreamMetaData)\\b|new NatsJetStreamMetaData\\(|\\.readerExecutor\\(");
    private static final Pattern WIRE =
            Pattern.compile("\"[^\"\\n]*(?:\\$JS\\.API|MSG\\.NEXT|NATS/1\\.0|\\+ACKS|\\$RUN|H?PUB )");
    private static final Pattern TEST = Pattern.compile("\\{@code (\\w+Test)(?:\\.(\\w+))?}");

    private static List<Path> outsideWhere(Predicate<String> breach) {
        return SpringModules.sources("src/main/java").stream()
                .filter(source -> !source.startsWith(CLIENT))
                .filter(source -> breach.test(SpringModules.read(source)))
                .toList();
    }

    @Test
    void shouldNameTheInternalsOfJnatsOnlyInTheClientPackage() {
        assertThat(outsideWhere(code -> INTERNAL.matcher(code)
                        .results()
                        .map(found -> found.group(1))
                        .anyMatch(type -> !IN_SIGNATURES.contains(type) && !OF_FORMATS.contains(type))))
                .as("sources that use internal types of jnats; move that part into the package client")
                .isEmpty();
    }

    @Test
    void shouldExtendJnatsOnlyInTheClientPackage() {
        assertThat(outsideWhere(EXTENDS.asPredicate()))
                .as("sources that extend jnats; move that part into the package client")
                .isEmpty();
    }

    @Test
    void shouldSpellTheProtocolOnlyInTheClientPackage() {
        assertThat(outsideWhere(WIRE.asPredicate()))
                // its faults read the protocol on the server's side
                .filteredOn(source -> !source.startsWith("../nats-broker-test"))
                .as("sources that spell the protocol; use the package client, and the prefix of getJetStreamOptions()")
                .isEmpty();
    }

    @Test
    void shouldNeverWriteInTheDefaultApiPrefix() {
        assertThat(SpringModules.files(CLIENT, ".java"))
                .noneMatch(source -> SpringModules.read(source).contains("\"$JS.API"));
    }

    @Test
    void shouldHaveTheTestOfEachAssumption() {
        List<Path> tests = SpringModules.sources("src/test/java");
        List<MatchResult> named = TEST.matcher(SpringModules.read(CLIENT.resolve("package-info.java")))
                .results()
                .toList();

        assertThat(named)
                .isNotEmpty()
                .allSatisfy(name -> assertThat(tests)
                        .as(name.group())
                        .anyMatch(test -> SpringModules.nameOf(test).equals(name.group(1))
                                && (name.group(2) == null
                                        || SpringModules.read(test).contains("void " + name.group(2) + "("))));
    }
}
