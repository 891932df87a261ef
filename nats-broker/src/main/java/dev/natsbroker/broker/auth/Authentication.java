package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.auth.AuthResult.Rejection;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Timers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one connection, from authentication until it closes. Every kind of connection holds one, so that a reload, a changed account
 * and an expiry reach all of them by the same path. Owned by the connection's event loop; any thread may read {@link #identity()}.
 */
public final class Authentication {
    /** The connection. Called on its event loop. */
    public interface Peer {
        /** The credentials that the peer presented most recently. */
        Credentials credentials();

        /** The peer has authenticated. */
        void admitted(UserIdentity user);

        /** The rules have changed, and the peer stays in its account as {@code user}. */
        void readmitted(UserIdentity user);

        /** The peer is rejected and must be closed. */
        void rejected(AuthResult.Rejected result);

        /** Called after a callback outside of a read: flushes the staged output, and decodes the buffered input. */
        void resume();

        /** See {@link dev.natsbroker.broker.runtime.ServerLog#caught}. Any thread. */
        default void caught(Throwable failure) {}

        /** Runs {@code task} on the event loop, later. Any thread. */
        void onLoop(Runnable task);
    }

    private final Peer peer;
    private final Supplier<ConnectionAdmission> inForce;
    private final Timers timers;
    private final BrokerClock clock;
    private volatile @Nullable UserIdentity identity;
    /** The {@linkplain ConnectionAdmission#version version} of the admission. */
    private @Nullable Object lastAsked;

    /** Under which it is among the {@link AdmittedPeers}. */
    private List<String> accounts = List.of();

    /** The only result that counts; a later request, or closing the connection, invalidates earlier ones. */
    private @Nullable CompletableFuture<AuthResult> awaited;

    private @Nullable LoginAttempt attempt;
    private Timers.@Nullable Timer expiry;
    private Timers.@Nullable Timer delay;
    private boolean isLoggingIn;
    private boolean hasEnded;

    /**
     * Creates the authentication of one connection.
     *
     * @param inForce supplies the current admission, which is replaced on each change
     */
    public Authentication(Peer peer, Supplier<ConnectionAdmission> inForce, Timers timers, BrokerClock clock) {
        this.peer = peer;
        this.inForce = inForce;
        this.timers = timers;
        this.clock = clock;
    }

    /** The identity of the connection; null before it is admitted. */
    public @Nullable UserIdentity identity() {
        return identity;
    }

    /** Whether authentication is in progress; nothing may be decoded meanwhile. */
    public boolean isLoggingIn() {
        return isLoggingIn;
    }

    /** Whether authentication is in progress, and has had to wait for a password hash. */
    public boolean awaitsPasswordCheck() {
        return attempt != null && attempt.hasQueuedPassword();
    }

    /** Authenticates the peer; it is {@linkplain Peer#admitted admitted} or {@linkplain Peer#rejected rejected}, now or later. */
    public void logIn() {
        isLoggingIn = true;
        ConnectionAdmission admission = inForce.get();
        lastAsked = admission.version();
        attempt = new LoginAttempt();
        await(admission.admit(peer.credentials(), attempt));
    }

    /** Like {@link #logIn}, but looks at the credentials only after a delay. */
    public void logInAfter(long delayNanos) {
        isLoggingIn = true;
        awaited = null;
        delay = timers.after(delayNanos, () -> {
            logIn();
            if (!isLoggingIn) {
                peer.resume();
            }
        });
    }

    /** Reauthenticates after the rules may have changed. An authentication in progress is checked against the new rules when it completes. */
    public void refresh() {
        UserIdentity known = identity;
        if (known != null
                && !isLoggingIn
                && !hasEnded
                && lastAsked != inForce.get().version()) {
            askAgain(known);
        }
    }

    private void askAgain(UserIdentity known) {
        ConnectionAdmission admission = inForce.get();
        lastAsked = admission.version();
        await(admission.readmit(peer.credentials(), known));
    }

    private void await(CompletionStage<AuthResult> question) {
        CompletableFuture<AuthResult> answer =
                question.exceptionally(this::undecided).toCompletableFuture();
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

    private AuthResult undecided(Throwable failure) {
        peer.caught(failure);
        return new AuthResult.Rejected("authentication error - the check failed: " + failure, Rejection.UNDECIDED);
    }

    private void decided(AuthResult result) {
        attempt = null;
        awaited = null;
        switch (result) {
            case AuthResult.Rejected rejected -> reject(rejected);
            case AuthResult.Accepted accepted -> accept(accepted.identity());
        }
    }

    private void accept(UserIdentity user) {
        // Before the comparison: a concurrent change of an account either finds this peer, or is noticed here.
        dependOn(inForce.get().accountsOf(peer, user));
        if (lastAsked != inForce.get().version()) {
            askAgain(user); // the result is based on outdated rules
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

    private void dependOn(List<String> present) {
        if (!present.equals(accounts)) {
            inForce.get().peers().move(peer, accounts, present);
            accounts = present;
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
                Rejection rejection = limits.endsWithAccount() ? Rejection.ACCOUNT_ENDED : Rejection.EXPIRED;
                reject(new AuthResult.Rejected("authentication expired", rejection));
                peer.resume();
            }
        });
    }

    private void reject(AuthResult.Rejected result) {
        end();
        peer.rejected(result);
    }

    /** Called when the connection has closed; late results are discarded. */
    public void end() {
        hasEnded = true;
        dependOn(List.of());
        isLoggingIn = false;
        awaited = null;
        timers.cancel(expiry);
        timers.cancel(delay);
        if (attempt != null) {
            attempt.abandon();
            attempt = null;
        }
    }
}
