package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@code Nats-Request-Info} header, which identifies the requester to a service of another account: the account and the round-trip
 * time, plus all client details if the import sets {@code share}.
 */
public final class RequestInfo {

    private final String server;
    private final Supplier<@Nullable String> cluster;
    private final boolean share;

    /**
     * Creates the header writer for one service.
     *
     * @param server the name of this server
     * @param cluster the name of its cluster; null for a standalone server
     */
    public RequestInfo(String server, Supplier<@Nullable String> cluster, boolean share) {
        this.server = server;
        this.cluster = cluster;
        this.share = share;
    }

    /** A cached header with the inputs that it was built from. */
    private record Written(
            RequestInfo info,
            @Nullable MessageSender origin,
            String account,
            long roundTripNanos,
            @Nullable String service,
            HeaderEdit header) {}

    /** The headers that one thread wrote most recently, cached because requesters send repeatedly. Owned by that thread. */
    static final class Recent {
        private final @Nullable Written[] written = new @Nullable Written[64];
    }

    /**
     * Returns the header. It replaces any such header in the request, because services trust it.
     *
     * @param origin the requester; null for a leaf node and the server itself
     * @param firstAccount the account in which the request was published
     * @param service the account that imports the service from a third one, if the request came through it
     */
    HeaderEdit header(@Nullable MessageSender origin, String firstAccount, @Nullable String service, Recent recent) {
        String account = origin == null ? firstAccount : origin.account();
        long roundTrip = origin == null ? 0 : origin.roundTripNanos();
        int slot = (System.identityHashCode(origin) ^ System.identityHashCode(this)) & (recent.written.length - 1);
        Written known = recent.written[slot];
        if (known == null
                || known.info != this
                || known.origin != origin
                || known.roundTripNanos != roundTrip
                || !known.account.equals(account)
                || !Objects.equals(known.service, service)) {
            String value = origin == null ? ofAccount(account, service) : json(origin, service);
            known = new Written(this, origin, account, roundTrip, service, SenderHeader.naming(value));
            recent.written[slot] = known;
        }
        return known.header;
    }

    /** Returns the header including the original reply subject, from which a stream reads the state of a fast batch. */
    HeaderEdit headerWithReply(
            @Nullable MessageSender origin, String firstAccount, @Nullable String service, String reply) {
        StringBuilder json =
                new StringBuilder(origin == null ? ofAccount(firstAccount, service) : json(origin, service));
        json.setLength(json.length() - 1);
        appendIfGiven(json, "reply", reply);
        return SenderHeader.naming(json.append('}').toString());
    }

    private static String ofAccount(String account, @Nullable String service) {
        StringBuilder json = new StringBuilder("{");
        appendAccount(json, account, service);
        return json.append('}').toString();
    }

    /** The value of the header. */
    String json(@Nullable MessageSender origin, @Nullable String service) {
        StringBuilder json = new StringBuilder("{");
        if (origin != null && share) {
            appendAll(json, origin.describe(), service);
        } else if (origin != null) {
            appendAccount(json, origin.account(), service);
            appendRoundTrip(json, origin.roundTripNanos());
        }
        return json.append('}').toString();
    }

    private void appendAll(StringBuilder json, SenderInfo client, @Nullable String service) {
        json.append("\"start\":").append(GoJson.compactText(GoJson.text(client.start())));
        json.append(",\"host\":").append(GoJson.compactText(client.host()));
        json.append(",\"id\":").append(client.id()).append(',');
        appendAccount(json, client.account(), service);
        appendIfGiven(json, "user", client.user());
        appendIfGiven(json, "name", client.name());
        appendIfGiven(json, "lang", client.language());
        appendIfGiven(json, "ver", client.version());
        appendRoundTrip(json, client.roundTripNanos());
        appendIfGiven(json, "server", server);
        appendIfGiven(json, "cluster", cluster.get());
        appendToken(json, client.signed());
        json.append(",\"kind\":\"Client\"");
        appendIfGiven(json, "client_type", client.type());
    }

    private static void appendToken(StringBuilder json, @Nullable SignedUser signed) {
        if (signed == null) {
            return;
        }
        appendIfGiven(json, "jwt", signed.jwt());
        appendIfGiven(json, "issuer_key", signed.issuerKey());
        appendIfGiven(json, "name_tag", signed.name());
        if (!signed.tags().isEmpty()) {
            json.append(",\"tags\":").append(GoJson.compactText(signed.tags()));
        }
    }

    private static void appendAccount(StringBuilder json, String account, @Nullable String service) {
        json.append("\"acc\":").append(GoJson.compactText(account));
        appendIfGiven(json, "svc", service);
    }

    private static void appendRoundTrip(StringBuilder json, long nanos) {
        if (nanos > 0) {
            json.append(",\"rtt\":").append(nanos);
        }
    }

    private static void appendIfGiven(StringBuilder json, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            json.append(",\"").append(name).append("\":").append(GoJson.compactText(value));
        }
    }
}
