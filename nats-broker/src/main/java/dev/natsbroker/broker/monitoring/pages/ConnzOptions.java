package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.Query;
import java.util.Locale;

/**
 * The options of a {@code /connz} request.
 *
 * @param auth whether users, accounts and certificates are shown
 * @param offset the number of connections to skip, not negative
 * @param limit connections on a page, positive
 * @param cid only the connection with this id; 0 for all
 * @param user only connections of this user; empty for all
 * @param account only connections of this account; empty for all
 * @param subject only connections with a subscription that overlaps this subject; empty for all
 * @param mqttClient only connections with this MQTT client identifier; empty for all
 * @param search only connections whose description contains this text, which is in lower case; empty for all
 */
record ConnzOptions(
        ConnzSort sort,
        boolean auth,
        Query.Subscriptions subscriptions,
        long offset,
        long limit,
        long cid,
        State state,
        String user,
        String account,
        String subject,
        String mqttClient,
        String search) {

    private static final long DEFAULT_LIMIT = 1024;

    /** Which connections are shown. */
    enum State {
        OPEN,
        CLOSED,
        ALL;

        boolean includesOpen() {
            return this != CLOSED;
        }

        boolean includesClosed() {
            return this != OPEN;
        }

        private static State named(String name) {
            return switch (name.toLowerCase(Locale.ROOT)) {
                case "", "open" -> OPEN;
                case "closed" -> CLOSED;
                case "any", "all" -> ALL;
                default -> throw new BadQueryException("Error decoding state for " + name);
            };
        }
    }

    /**
     * Reads the parameters.
     *
     * @param decoded called once all parameters are decoded, before contradictory ones are rejected
     */
    static ConnzOptions of(Query query, Runnable decoded) {
        boolean auth = query.flag("auth");
        Query.Subscriptions subscriptions = query.subscriptions();
        long offset = query.integer("offset");
        long limit = query.integer("limit");
        long cid = query.unsigned("cid");
        State state = State.named(query.text("state"));
        decoded.run();
        ConnzSort sort = ConnzSort.named(query.text("sort"));
        if (sort.forClosedOnly() && state != State.CLOSED) {
            throw new BadQueryException("sort by " + sort.label() + " only valid on closed connections");
        }
        String subject = query.text("filter_subject").equals(">") ? "" : query.text("filter_subject");
        if (!subject.isEmpty() && query.text("acc").isEmpty()) {
            throw new BadQueryException("filter by subject only valid with account filtering");
        }
        return new ConnzOptions(
                sort,
                auth,
                subscriptions,
                Math.max(0, offset),
                cid != 0 ? 1 : limit <= 0 ? DEFAULT_LIMIT : limit,
                cid,
                state,
                query.text("user"),
                query.text("acc"),
                subject,
                query.text("mqtt_client"),
                query.text("search").toLowerCase(Locale.ROOT));
    }
}
