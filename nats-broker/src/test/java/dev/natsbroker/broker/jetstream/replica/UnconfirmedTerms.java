package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.lang.reflect.Proxy;

/** Terms of a leader whose log confirms no block. */
public final class UnconfirmedTerms {

    private UnconfirmedTerms() {}

    public static LeaderTerm next() {
        ReplicatedLog silent = (ReplicatedLog) Proxy.newProxyInstance(
                ReplicatedLog.class.getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (log, method, arguments) -> null);
        return new LeaderTerm(1, silent, LogPosition.START, bytes -> {});
    }
}
