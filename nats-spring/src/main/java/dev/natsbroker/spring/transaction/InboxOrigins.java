package dev.natsbroker.spring.transaction;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Options;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apiguardian.api.API;
import org.springframework.util.DigestUtils;

/**
 * Tells apart equally named streams of two accounts, domains or clusters. No server names those to every user, and nothing that a listener knows is
 * permanent. So a message has three fingerprints, and two with one id are the same message if any of these is equal:
 *
 * <ul>
 *   <li>its position, which every redelivery has, also after a restore;
 *   <li>its stream's creation time, which outlasts any change of the connection;
 *   <li>the connection's settings, which outlast the stream.
 * </ul>
 *
 * <p>Rows outlive the release that wrote them, so the fingerprints must not change. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class InboxOrigins {
    private static final int FINGERPRINT_LENGTH = 12;

    private record Origin(String stream, String connection) {}

    private final String connectionName;
    private final JetStreamOptions jetStream;
    private final Map<String, Origin> byStream = new ConcurrentHashMap<>();

    public InboxOrigins(String connectionName, JetStreamOptions jetStream) {
        this.connectionName = connectionName;
        this.jetStream = jetStream;
    }

    /** Asks the server once for each stream, as a listener's user may. */
    public List<String> fingerprintsOf(Message message, String position) throws IOException, JetStreamApiException {
        String stream = message.metaData().getStream();
        Origin origin = byStream.get(stream);
        if (origin == null) {
            Connection connection = message.getConnection();
            Instant created = connection
                    .jetStreamManagement(jetStream)
                    .getStreamInfo(stream)
                    .getCreateTime()
                    .toInstant();
            origin = new Origin(fingerprint(created.toString()), fingerprint(describe(connection.getOptions())));
            byStream.put(stream, origin);
        }
        return List.of(fingerprint(position), origin.stream, origin.connection);
    }

    /** Leaves out passwords and tokens. */
    private String describe(Options options) {
        AuthHandler keys = options.getAuthHandler();
        char[] user = keys == null ? options.getUsernameChars() : keys.getID();
        String servers = options.getServers().stream()
                .map(InboxOrigins::describe)
                .sorted()
                .collect(Collectors.joining(","));
        return String.join(" ", connectionName, jetStream.getPrefix(), user == null ? "" : new String(user), servers);
    }

    private static String describe(URI server) {
        String login = Objects.requireNonNullElse(server.getUserInfo(), "");
        return login.substring(0, login.indexOf(':') + 1) + server.getHost() + ":" + server.getPort();
    }

    private static String fingerprint(String text) {
        return DigestUtils.md5DigestAsHex(text.getBytes(StandardCharsets.UTF_8)).substring(0, FINGERPRINT_LENGTH);
    }
}
