package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamLimitOptions;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.ServerLimits;
import dev.natsbroker.broker.jetstream.rules.StreamLookup;
import org.jspecify.annotations.Nullable;

/** What the rules of configurations have to know of an account. */
public final class StreamRules {
    private StreamRules() {}

    /** The limits of server and account. Any thread. */
    static ServerLimits limitsOf(JetStreamAccount account) {
        return limitsOf(account, account.resources().limits());
    }

    /** The same with the limits of one of the account's tiers. */
    public static ServerLimits limitsOf(JetStreamAccount account, JetStreamAccountOptions own) {
        JetStreamLimitOptions server = account.context().options().limits();

        return new ServerLimits(
                server.duplicateWindow().toNanos(),
                server.maxAckPending(),
                server.maxRequestBatch(),
                own.maxBytesRequired(),
                own.diskMaxStreamBytes(),
                own.memoryMaxStreamBytes(),
                own.maxAckPending(),
                own.maxConsumers(),
                account.context().isClustered());
    }

    /** The streams of the account. */
    static StreamLookup lookupIn(JetStreamAccount account) {
        return new StreamLookup() {
            @Override
            public @Nullable StreamConfig find(String name) {
                StreamEntry entry = account.find(name);
                return entry == null ? null : entry.config();
            }
        };
    }
}
