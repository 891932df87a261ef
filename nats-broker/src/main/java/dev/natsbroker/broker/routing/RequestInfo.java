package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import java.util.Arrays;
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

        /** Drops all headers, which keep closed connections and removed imports reachable. */
        void clear() {
            Arrays.fill(written, null);
        }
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
            String value = GoJson.compactText(describe(origin, account, service));
            known = new Written(this, origin, account, roundTrip, service, SenderHeader.naming(value));
            recent.written[slot] = known;
        }
        return known.header;
    }

    /** Returns the header including the original reply subject, from which a stream reads the state of a fast batch, and by which a consumer watches its requester. */
    HeaderEdit headerWithReply(
            @Nullable MessageSender origin, String firstAccount, @Nullable String service, String reply) {
        return SenderHeader.naming(
                GoJson.compactText(describe(origin, firstAccount, service).withNonEmpty("reply", reply)));
    }

    /** The value of the header. */
    String json(@Nullable MessageSender origin, @Nullable String service) {
        return origin == null ? "{}" : GoJson.compactText(describe(origin, origin.account(), service));
    }

    private JsonObject describe(@Nullable MessageSender origin, String firstAccount, @Nullable String service) {
        if (origin != null && share) {
            return describeAll(origin.describe(), service);
        }
        return new JsonObject()
                .with("acc", origin == null ? firstAccount : origin.account())
                .withNonEmpty("svc", service)
                .withNonEmpty("rtt", origin == null ? 0 : Math.max(0, origin.roundTripNanos()));
    }

    private JsonObject describeAll(SenderInfo client, @Nullable String service) {
        JsonObject json = client.toJson(client.account(), service)
                .withNonEmpty("rtt", Math.max(0, client.roundTripNanos()))
                .withNonEmpty("server", server)
                .withNonEmpty("cluster", cluster.get());
        SignedUser signed = client.signed();
        if (signed != null) {
            json.withNonEmpty("jwt", signed.jwt())
                    .withNonEmpty("issuer_key", signed.issuerKey())
                    .withNonEmpty("name_tag", signed.name())
                    .withNonEmpty("tags", signed.tags());
        }
        return json.with("kind", "Client").withNonEmpty("client_type", client.type());
    }
}
