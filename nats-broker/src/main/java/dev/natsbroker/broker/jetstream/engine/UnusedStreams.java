package dev.natsbroker.broker.jetstream.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recovered streams of accounts that have no JetStream (yet). Changed by the thread that starts the server and by the control lane; the names
 * of the accounts may be read by any thread.
 */
final class UnusedStreams {
    private final Map<String, List<JetStreamRecovery.Recovered>> byAccount = new ConcurrentHashMap<>();

    void add(JetStreamRecovery.Recovered stream) {
        byAccount
                .computeIfAbsent(stream.definition().account(), name -> new ArrayList<>())
                .add(stream);
    }

    /** Removes and returns the streams of an account. */
    List<JetStreamRecovery.Recovered> take(String account) {
        List<JetStreamRecovery.Recovered> streams = byAccount.remove(account);
        return streams == null ? List.of() : streams;
    }

    Collection<String> accounts() {
        return List.copyOf(byAccount.keySet());
    }
}
