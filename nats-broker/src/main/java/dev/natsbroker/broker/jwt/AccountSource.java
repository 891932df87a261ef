package dev.natsbroker.broker.jwt;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An external source of account JWTs. Thread-safe. */
interface AccountSource {
    /** The JWT of an account; empty if there is none. Completes or fails within the timeout, whatever the other side does. */
    CompletableFuture<String> find(String account);

    /** Finds a replacement for the unusable JWT {@code outdated}: with several responders, another may have a better one. */
    default CompletableFuture<String> findOther(String account, String outdated) {
        return find(account);
    }

    /**
     * Called before anything is looked up; fails with the reason if the source is unreachable.
     *
     * @param systemAccount the system account; null if there is none
     */
    CompletableFuture<?> open(@Nullable String systemAccount);

    /** Whether "not found" means that the account does not exist, rather than that no responder knows it. */
    boolean hasAll();
}
