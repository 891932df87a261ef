package dev.natsbroker.broker.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.refusal.RefusalCause;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No cause without a remedy and a test, and no way for an error to reach a client without being counted. */
@Tag("full")
class RefusalRulesTest {
    private static final Pattern PROVOKED = Pattern.compile("assertCounted\\([^;]*?\\b([A-Z][A-Z_]+)\\s*\\)");

    @Test
    void shouldGiveEachCauseARemedyAndANounToCount() {
        assertThat(RefusalCause.values()).allSatisfy(cause -> {
            assertThat(cause.remedy()).matches("[A-Z].{15,}\\.");
            assertThat(cause.describe(1234)).contains("1,234 ").doesNotContain("{", "}");
        });
    }

    @Test
    void shouldProvokeEachCauseInATest() {
        Set<String> provoked = SourceTree.find().testSources().stream()
                .map(SourceTree::read)
                .flatMap(source -> PROVOKED.matcher(source).results())
                .map(found -> found.group(1))
                .collect(Collectors.toSet());

        assertThat(Stream.of(RefusalCause.values()).map(Enum::name).filter(name -> !provoked.contains(name)))
                .as("causes that no test passes to Counted.assertCounted")
                .isEmpty();
    }

    /** The classes whose code calls a method of {@code owner} that has one of these names. */
    private static Set<String> callersOf(String owner, String... methods) {
        return EngineClasses.ALL.stream()
                .flatMap(each -> each.getAccessesFromSelf().stream())
                .filter(access -> access.getTargetOwner().getSimpleName().equals(owner)
                        && List.of(methods).contains(access.getName()))
                .map(access -> access.getOriginOwner().getSimpleName())
                .filter(caller -> !caller.equals(owner))
                .collect(Collectors.toSet());
    }

    @Test
    void shouldSendErrorLinesOnlyWhereTheyAreCounted() {
        assertThat(callersOf("ControlLines", "error")).containsExactlyInAnyOrder("ProtocolError", "PeerConnection");
        assertThat(callersOf("ProtocolError", "line")).containsExactly("ClientConnection");
        assertThat(callersOf("ClientProtocol", "sendError")).containsExactly("ClientConnection");
        assertThat(callersOf("ClientSession", "sendError")).isEmpty();
        assertThat(callersOf("ClientConnection", "send")).containsExactlyInAnyOrder("ClientSession", "PacketWriter");
        assertThat(callersOf("ApiResponse", "json")).isSubsetOf("JetStreamApi");
    }

    /** A file that writes an error in the forms of the protocol, and is not listed here, has to count it and be added. */
    @Test
    void shouldWriteErrorsOnlyInTheFilesThatCountThem() {
        Pattern error = Pattern.compile("\"-ERR |\\\\?\"error\\\\?\"[:,]|NATS/1\\.0 [45]");
        SourceTree tree = SourceTree.find();

        assertThat(tree.mainSources().stream()
                        .filter(file -> tree.nameOf(file).startsWith("nats-broker/"))
                        .filter(file -> !tree.nameOf(file).contains("/monitoring/"))
                        .filter(file -> error.matcher(SourceTree.read(file)).find())
                        .map(file -> file.getFileName().toString().replace(".java", "")))
                .containsExactlyInAnyOrder(
                        "ControlLines", // counted by ClientConnection and PeerConnection
                        "ClientMessages", // by ClientPublisher
                        "SizeNotice", // by OversizedMessages
                        "DeniedTopics", // by LeafLink
                        "Trace", // these report on what is counted where it happens
                        "ProtocolTrace",
                        "StreamTransfer",
                        "ServiceCalls", // reads an error
                        "UnroutedMessages", // by the stream that it has waited for
                        "AcceptGuard",
                        "PublishAcks",
                        "DirectReply",
                        "ApiResponse",
                        "SystemResponse",
                        "ClaimsServices");
    }
}
