package dev.natsbroker.broker.jwt;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Somebody outside of the server who knows accounts. Thread-safe. */
interface AccountSource {
    /** The token of an account; empty if there is none. Comes or fails in time, whatever the other side does. */
    CompletableFuture<String> find(String account);

    /** The same for an account whose token {@code outdated} is of no use: where several answer, another one may have a better. */
    default CompletableFuture<String> findOther(String account, String outdated) {
        return find(account);
    }

    /**
     * Called before anything is looked up; fails with the reason if nobody is there.
     *
     * @param systemAccount the system account; null if there is none
     */
    CompletableFuture<?> open(@Nullable String systemAccount);

    /** Whether an account that is not found does not exist, rather than that nobody who knows it is there. */
    boolean hasAll();
}
