package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.auth.AuthResult.Refusal;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one connection, from its login to its end. Every kind of connection holds one, so that a reload, a changed account and an
 * expiry reach all of them by the same path. Owned by the connection's event loop; any thread may read {@link #identity()}.
 */
public final class Authentication {
    /** The connection. Called on its event loop. */
    public interface Peer {
        /** What it has shown at its last login. */
        Credentials credentials();

        /** It has logged in. */
        void admitted(UserIdentity user);

        /** The rules have changed, and it stays in its account as {@code user}. */
        void readmitted(UserIdentity user);

        /** It has to be closed. */
        void rejected(AuthResult.Rejected rejection);

        /** One of these calls came outside of a read: sends what is staged, and decodes what has waited. */
        void resume();

        /** Runs {@code task} on the event loop, later. Any thread. */
        void onLoop(Runnable task);
    }

    private final Peer peer;
    private final Supplier<ConnectionAdmission> inForce;
    private final Timers timers;
    private final BrokerClock clock;
    private volatile @Nullable UserIdentity identity;
    private @Nullable ConnectionAdmission lastAsked;
    /** The only answer that counts: a later question, or the end of the connection, makes earlier ones void. */
    private @Nullable CompletableFuture<AuthResult> awaited;

    private Timers.@Nullable Timer expiry;
    private boolean isLoggingIn;
    private boolean hasEnded;

    /** @param inForce the admission as it is now; another one after each change */
    public Authentication(Peer peer, Supplier<ConnectionAdmission> inForce, Timers timers, BrokerClock clock) {
        this.peer = peer;
        this.inForce = inForce;
        this.timers = timers;
        this.clock = clock;
    }

    /** Who the connection is; null before it is admitted. */
    public @Nullable UserIdentity identity() {
        return identity;
    }

    /** Whether a login is being decided; nothing may be decoded meanwhile. */
    public boolean isLoggingIn() {
        return isLoggingIn;
    }

    /** Has the peer's credentials checked; it is {@linkplain Peer#admitted admitted} or {@linkplain Peer#rejected rejected}, now or later. */
    public void logIn() {
        isLoggingIn = true;
        ConnectionAdmission admission = inForce.get();
        lastAsked = admission;
        await(admission.admit(peer.credentials()));
    }

    /** The rules may have changed. A login that is under way is held against them when it is decided. */
    public void refresh() {
        UserIdentity known = identity;
        if (known != null && !isLoggingIn && !hasEnded && lastAsked != inForce.get()) {
            askAgain(known);
        }
    }

    private void askAgain(UserIdentity known) {
        ConnectionAdmission admission = inForce.get();
        lastAsked = admission;
        await(admission.readmit(peer.credentials(), known));
    }

    private void await(CompletionStage<AuthResult> question) {
        CompletableFuture<AuthResult> answer =
                question.exceptionally(Authentication::undecided).toCompletableFuture();
        if (answer.isDone()) {
            decided(answer.join());
            return;
        }
        awaited = answer;
        answer.thenAccept(result -> peer.onLoop(() -> {
            if (awaited == answer) {
                decided(result);
                peer.resume();
            }
        }));
    }

    private static AuthResult undecided(Throwable failure) {
        return new AuthResult.Rejected("authentication error - nobody could decide: " + failure);
    }

    private void decided(AuthResult result) {
        awaited = null;
        if (result instanceof AuthResult.Rejected rejection) {
            reject(rejection);
            return;
        }
        UserIdentity user = ((AuthResult.Accepted) result).identity();
        if (lastAsked != inForce.get()) {
            askAgain(user); // the answer is by rules that no longer hold
            return;
        }
        identity = user;
        awaitExpiry(user.limits());
        if (isLoggingIn) {
            isLoggingIn = false;
            peer.admitted(user);
        } else {
            peer.readmitted(user);
        }
    }

    private void awaitExpiry(UserLimits limits) {
        timers.cancel(expiry);
        long expires = TimeUnit.SECONDS.toNanos(limits.expiresSeconds());
        if (expires == 0) {
            return;
        }
        expiry = timers.towards(expires, () -> {
            if (clock.epochNanos() < expires) {
                awaitExpiry(limits);
            } else {
                Refusal refusal = limits.endsWithAccount() ? Refusal.ACCOUNT_ENDED : Refusal.EXPIRED;
                reject(new AuthResult.Rejected("authentication expired", refusal));
                peer.resume();
            }
        });
    }

    private void reject(AuthResult.Rejected rejection) {
        end();
        peer.rejected(rejection);
    }

    /** The connection has ended: answers that still come are dropped. */
    public void end() {
        hasEnded = true;
        isLoggingIn = false;
        awaited = null;
        timers.cancel(expiry);
    }
}
