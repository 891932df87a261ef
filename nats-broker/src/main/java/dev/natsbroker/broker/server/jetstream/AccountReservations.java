package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a standalone server from promising its accounts more storage than it has. A cluster cannot know what its servers will have. Owned by the
 * control lane.
 */
final class AccountReservations {
    private final JetStream engine;
    private final ServerLog log;
    private final boolean areOfTokens;

    /** The limits that were last reported as too large, by account. */
    private final Map<String, JetStreamAccountOptions> reported = new HashMap<>();

    /** @param areOfTokens whether limits come from JWTs. Those in the configuration file are the server's own, and only get a warning. */
    AccountReservations(JetStream engine, ServerLog log, boolean areOfTokens) {
        this.engine = engine;
        this.log = log;
        this.areOfTokens = areOfTokens;
    }

    /** The limits that an account gets: {@code wanted} if they fit, or else its present ones; null if it gets no JetStream. */
    @Nullable
    JetStreamAccountOptions granted(String account, JetStreamAccountOptions wanted) {
        JetStreamAccount known = engine.account(account);
        JetStreamAccountOptions present =
                known == null ? null : known.resources().limits();
        String ofFiles = shortage(present, wanted, false);
        String shortage = ofFiles == null ? shortage(present, wanted, true) : ofFiles;
        if (shortage == null) {
            reported.remove(account);
            return wanted;
        }
        // The default for memory follows the heap, which is far less than what nats-server has on the same machine.
        boolean isBinding = ofFiles != null || engine.options().maxMemoryBytes() != JetStreamOptions.AUTOMATIC;
        boolean hasUnservedStreams = known == null && engine.waitingAccounts().contains(account);
        boolean isGranted = !areOfTokens || !isBinding || hasUnservedStreams;
        if (!wanted.equals(reported.put(account, wanted))) {
            report(account, shortage, isGranted, present != null);
        }
        return isGranted ? wanted : present;
    }

    private @Nullable String shortage(
            @Nullable JetStreamAccountOptions present, JetStreamAccountOptions wanted, boolean memory) {
        ToLongFunction<JetStreamAccountOptions> size =
                limits -> Math.max(0, memory ? limits.maxMemoryBytes() : limits.maxFileBytes());
        long own = present == null ? 0 : size.applyAsLong(present);
        long max = engine.usage().max(memory);
        if (max < 0 || size.applyAsLong(wanted) <= own) {
            return null;
        }
        double ofAll = engine.accounts().stream()
                .mapToDouble(each -> size.applyAsLong(each.resources().limits()))
                .sum(); // may exceed a long
        long left = (long) Math.max(0, max - (ofAll - own));
        return size.applyAsLong(wanted) <= left
                ? null
                : "insufficient %s resources available: its limit is %s bytes, and the other accounts leave %s of %s"
                        .formatted(
                                memory ? "memory" : "storage",
                                size.applyAsLong(wanted),
                                left,
                                memory ? "max_memory_store" : "max_file_store");
    }

    private void report(String account, String shortage, boolean isGranted, boolean hasJetStream) {
        String remedy = ". Lower the limits of accounts, or raise the server's";
        if (isGranted) {
            log.warn("JetStream: account '" + account + "' may not get what it is promised, " + shortage + remedy);
        } else {
            log.error("Error configuring jetstream for account [" + account + "]: " + shortage
                    + (hasJetStream ? ". It keeps its former limits" : ". It has no JetStream") + remedy);
        }
    }
}
