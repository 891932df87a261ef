package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.AccountTraffic;
import dev.natsbroker.broker.message.ConnectionKind;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/** The page {@code /accstatz}: the traffic of the accounts. */
record Accstatz(String serverId, Instant now, List<Entry> accountStatz) {
    /**
     * One account.
     *
     * @param sent by this server to clients and other servers
     * @param received by this server from them
     */
    record Entry(
            String acc,
            String name,
            int conns,
            int leafnodes,
            int totalConns,
            int numSubscriptions,
            Data sent,
            Data received,
            long slowConsumers) {}

    /** Total messages and bytes, and the part that went over connections to other servers. */
    record Data(long msgs, long bytes, Count gateways, Count routes, Count leafs) {
        /** @param byKind what went over the connections of a kind of server */
        static Data of(AccountTraffic.Count clients, Function<ConnectionKind, AccountTraffic.Count> byKind) {
            AccountTraffic.Count gateways = byKind.apply(ConnectionKind.GATEWAY);
            AccountTraffic.Count routes = byKind.apply(ConnectionKind.ROUTE);
            AccountTraffic.Count leafs = byKind.apply(ConnectionKind.LEAF);
            AccountTraffic.Count all = clients.plus(gateways).plus(routes).plus(leafs);
            return new Data(all.messages(), all.bytes(), Count.of(gateways), Count.of(routes), Count.of(leafs));
        }
    }

    /** Messages and bytes. */
    record Count(long msgs, long bytes) {
        static Count of(AccountTraffic.Count count) {
            return new Count(count.messages(), count.bytes());
        }
    }
}
