package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.runtime.ServerLog;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** The limits that the accounts have got, and their sums, which may exceed a long. */
    private final Map<String, JetStreamAccountOptions> held = new HashMap<>();

    private BigInteger memoryBytes = BigInteger.ZERO;
    private BigInteger fileBytes = BigInteger.ZERO;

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
            hold(account, wanted);
            return wanted;
        }
        // The default for memory follows the heap, which is far less than what nats-server has on the same machine.
        boolean isBinding = ofFiles != null || engine.options().maxMemoryBytes() != JetStreamOptions.AUTOMATIC;
        boolean hasUnservedStreams = known == null && engine.waitingAccounts().contains(account);
        boolean isGranted = !areOfTokens || !isBinding || hasUnservedStreams;
        if (!wanted.equals(reported.put(account, wanted))) {
            report(account, shortage, isGranted, present != null);
        }
        hold(account, isGranted ? wanted : present);
        return isGranted ? wanted : present;
    }

    /** Called when an account has lost JetStream, or was removed. */
    void release(String account) {
        reported.remove(account);
        hold(account, null);
    }

    /** The accounts whose limits did not fit; they may when another account has given up storage. */
    List<String> refused() {
        return List.copyOf(reported.keySet());
    }

    private void hold(String account, @Nullable JetStreamAccountOptions limits) {
        JetStreamAccountOptions before = limits == null ? held.remove(account) : held.put(account, limits);
        memoryBytes = memoryBytes.add(BigInteger.valueOf(sizeOf(limits, true) - sizeOf(before, true)));
        fileBytes = fileBytes.add(BigInteger.valueOf(sizeOf(limits, false) - sizeOf(before, false)));
    }

    private static long sizeOf(@Nullable JetStreamAccountOptions limits, boolean memory) {
        return limits == null ? 0 : Math.max(0, memory ? limits.maxMemoryBytes() : limits.maxFileBytes());
    }

    private @Nullable String shortage(
            @Nullable JetStreamAccountOptions present, JetStreamAccountOptions wanted, boolean memory) {
        long own = sizeOf(present, memory);
        long max = engine.usage().max(memory);
        if (max < 0 || sizeOf(wanted, memory) <= own) {
            return null;
        }
        double ofAll = (memory ? memoryBytes : fileBytes).doubleValue();
        long left = (long) Math.max(0, max - (ofAll - own));
        return sizeOf(wanted, memory) <= left
                ? null
                : "insufficient %s resources available: its limit is %s bytes, and the other accounts leave %s of %s"
                        .formatted(
                                memory ? "memory" : "storage",
                                sizeOf(wanted, memory),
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
