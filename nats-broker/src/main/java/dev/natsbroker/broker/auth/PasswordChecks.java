package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.FairQueue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the passwords and tokens of all ports. One that has matched a hash is not hashed again; a wrong one always is. What has matched is kept by
 * its hash, so it survives a reload, and means nothing once the hash has changed.
 *
 * <p>Accounts take turns, within them the users, then the addresses, and then the different passwords from one address. A password that has
 * failed before comes last, since clients with an outdated one could take the same first turns at each reconnect. Thread-safe.
 */
public final class PasswordChecks {
    /** Bounds what remains of hashes that reloads have replaced. */
    private static final int VERIFIED_MAX = 100_000;

    private static final int FAILED_MAX = 4_096;

    private static final class Check {
        private final Password wanted;
        private final String hash;
        private final @Nullable String offered;
        private final byte[] digest;
        private final List<?> owner;
        private final CompletableFuture<Boolean> result = new CompletableFuture<>();

        Check(Password wanted, @Nullable String offered, String account, String address) {
            this.wanted = wanted;
            this.hash = wanted.configured();
            this.offered = offered;
            this.digest = wanted.digestOf(offered);
            this.owner = List.of(account, hash, address, Arrays.hashCode(digest));
        }
    }

    private final Executor threads;
    private final BrokerClock clock;
    private final Object lock = new Object();
    private final FairQueue<Check> waiting = new FairQueue<>();
    private final Map<String, VerifiedPassword> verified = new LinkedHashMap<>(16, 0.75f, true);
    private final Set<ByteBuffer> failedDigests = new LinkedHashSet<>();
    private final Set<Check> failingAgain = new LinkedHashSet<>();
    private int idleThreads;

    public PasswordChecks(Executor threads, int threadCount, BrokerClock clock) {
        this.threads = threads;
        this.idleThreads = threadCount;
        this.clock = clock;
    }

    /** Whether {@code offered} is the password. Does not block; the result is cancelled if the attempt is abandoned. */
    public CompletionStage<Boolean> matches(
            Password wanted, @Nullable String offered, String account, String address, LoginAttempt attempt) {
        if (!wanted.isExpensive()) {
            return CompletableFuture.completedFuture(wanted.matches(offered));
        }
        Check check = new Check(wanted, offered, account, address);
        if (locked(() -> admitOrQueue(check))) {
            return CompletableFuture.completedFuture(true);
        }
        check.result.whenComplete((matches, failure) -> locked(() -> remove(check)));
        attempt.waitFor(check.result);
        if (locked(this::takeIdleThread)) {
            threads.execute(this::checkNext);
        }
        return check.result;
    }

    private boolean admitOrQueue(Check check) {
        VerifiedPassword known = verified.get(check.hash);
        if (known != null && known.admitsAtOnce(check.digest, clock.nanoTime())) {
            return true;
        }
        waiting.add(check.owner, check);
        return false;
    }

    private boolean takeIdleThread() {
        if (idleThreads == 0) {
            return false;
        }
        idleThreads--;
        return true;
    }

    private void checkNext() {
        locked(this::nextOrIdle).ifPresent(check -> {
            try {
                check.result.complete(locked(() -> isVerified(check)) || hash(check));
            } catch (RuntimeException | Error e) {
                check.result.completeExceptionally(e);
            }
            threads.execute(this::checkNext);
        });
    }

    /** Only a hash uses up a turn. */
    private Optional<Check> nextOrIdle() {
        Check next = waiting.peek();
        while (next != null && failedDigests.contains(ByteBuffer.wrap(next.digest))) {
            failingAgain.add(remove(next));
            next = waiting.peek();
        }
        if (next == null) {
            if (failingAgain.isEmpty()) {
                idleThreads++;
            }
            return failingAgain.stream().findFirst().map(this::remove);
        }
        return Optional.ofNullable(isVerified(next) ? remove(next) : waiting.poll());
    }

    private boolean hash(Check check) {
        if (!check.wanted.matches(check.offered)) {
            return locked(() -> reject(check));
        }
        locked(() -> remember(check)).forEach(same -> same.result.complete(true));
        return true;
    }

    /** Returns the result of the check, which is false. */
    private boolean reject(Check check) {
        failedDigests.add(ByteBuffer.wrap(check.digest));
        if (failedDigests.size() > FAILED_MAX) {
            failedDigests.remove(failedDigests.iterator().next());
        }
        VerifiedPassword known = verified.get(check.hash);
        if (known != null) {
            known.hashed(check.digest);
        }
        return false;
    }

    /** Returns the waiting checks of the same password. */
    private List<Check> remember(Check check) {
        verified.put(check.hash, new VerifiedPassword(check.digest, clock.nanoTime()));
        if (verified.size() > VERIFIED_MAX) {
            verified.remove(verified.keySet().iterator().next());
        }
        return waiting.stream()
                .filter(other -> other.hash.equals(check.hash) && isVerified(other))
                .toList();
    }

    private boolean isVerified(Check check) {
        VerifiedPassword known = verified.get(check.hash);
        return known != null && known.matches(check.digest);
    }

    private Check remove(Check check) {
        waiting.remove(check.owner, check);
        failingAgain.remove(check);
        return check;
    }

    private <T> T locked(Supplier<T> step) {
        synchronized (lock) {
            return step.get();
        }
    }
}
