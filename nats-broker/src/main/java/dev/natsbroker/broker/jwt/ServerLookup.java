package dev.natsbroker.broker.jwt;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Looks up accounts by requests in the system account, which other servers or a client that provides the same service answer. */
final class ServerLookup implements AccountSource {
    private final ScatterGather surveys;
    private final Duration timeout;
    private volatile @Nullable String systemAccount;

    ServerLookup(ScatterGather surveys, Duration timeout) {
        this.surveys = surveys;
        this.timeout = timeout;
    }

    @Override
    public CompletableFuture<?> open(@Nullable String newSystemAccount) {
        systemAccount = newSystemAccount;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<String> find(String account) {
        return findOther(account, "");
    }

    @Override
    public CompletableFuture<String> findOther(String account, String outdated) {
        Predicate<byte[]> isUseful =
                answer -> !text(answer).isEmpty() && !text(answer).equals(outdated);
        String system = systemAccount;
        return system == null
                ? CompletableFuture.completedFuture("")
                : surveys.askAll(system, "$SYS.REQ.ACCOUNT." + account + ".CLAIMS.LOOKUP", timeout, isUseful)
                        .thenApply(ServerLookup::text)
                        .toCompletableFuture();
    }

    private static String text(byte[] answer) {
        return new String(answer, StandardCharsets.UTF_8).strip();
    }

    /** The servers that know an account may be offline. */
    @Override
    public boolean hasAll() {
        return false;
    }

    @Override
    public String toString() {
        return "other servers";
    }
}
