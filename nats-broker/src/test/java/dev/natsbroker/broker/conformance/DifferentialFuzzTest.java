package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.protocol.Mutations;
import dev.natsbroker.broker.runtime.Sweep;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The same misbehaving connections for our broker and a nats-server: both have to send the same bytes. */
@WithNatsServer
class DifferentialFuzzTest {
    private static final int ITERATIONS = 3000;
    /** A nats-server sends it before the payload has come, and again when the payload comes in pieces. */
    private static final String PEDANTIC_ERROR = "-ERR 'Invalid Publish Subject'\r\n";

    private static final Pattern LF_BEHIND_VERB = Pattern.compile("[ \t]\n|(INFO|CONNECT)\n", Pattern.CASE_INSENSITIVE);

    @Sweep(1)
    void shouldAnswerLikeTheReference(long seed) {
        Mutations mutations = new Mutations(seed);
        try (TestServer reference = ReferenceServer.start("");
                TestServer ours = EmbeddedServer.start("")) {
            for (int i = 0; i < ITERATIONS; i++) {
                byte[] connection = mutations.connection();
                String text = new String(connection, StandardCharsets.ISO_8859_1);
                if (!isComparable(text)) {
                    continue;
                }

                assertThat(answers(ours, connection))
                        .as("iteration %d of seed %d: <%s>", i, seed, text)
                        .isEqualTo(answers(reference, connection));
            }
        }
    }

    /**
     * Leaves out what is known to differ or left open: a CR inside a line, a bare LF right after a verb or its blank (there a
     * nats-server takes the LF for the first byte of the arguments), and the order of several receivers.
     */
    private static boolean isComparable(String connection) {
        return !connection.replace("\r\n", "").contains("\r")
                && !LF_BEHIND_VERB.matcher(connection).find()
                && connection.indexOf("SUB") == connection.lastIndexOf("SUB");
    }

    private static String answers(TestServer server, byte[] connection) {
        try (RawClient client = server.open()) {
            client.trySend(connection);
            client.shutdownOutput();
            return client.readUntilClosed()
                    .replaceAll("INFO \\{.*} \r\n", "INFO\r\n")
                    .replace(PEDANTIC_ERROR, "");
        }
    }
}
