package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.message.UserGrant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the credentials on one port to a user: from the configuration, by an auth callout, or from a JWT. Used only by
 * {@link ConnectionAdmission}. Called on event loops, so nothing may block. Immutable.
 */
public interface Authenticator {
    /** The authentication requirements for peers. */
    LoginRequirements requirements();

    /** Authenticates immediately, or asynchronously if that is expensive: a slow password hash, a signature, an auth callout. */
    CompletionStage<AuthResult> authenticate(Credentials credentials, LoginAttempt attempt);

    /** The account for which {@link #authenticate} may have to ask an auth callout or a resolver; null if the server decides alone. */
    default @Nullable String delegatingAccount(Credentials credentials) {
        return null;
    }

    /** Reauthenticates a peer that an earlier authenticator has admitted as {@code known}, without checking its {@link LoginProof} again. */
    CompletionStage<AuthResult> reauthenticate(Credentials credentials, UserIdentity known);

    /** The accounts whose JWTs {@link #reauthenticate} looks at for this user. */
    default List<String> accountsOf(UserIdentity user) {
        return List.of();
    }

    /** Whether a user that was admitted to the account at that time is known to be removed or revoked. Only a callout knows that of its users. */
    default boolean hasRemoved(String account, String verifiedName, long admittedSeconds) {
        return false;
    }

    /** The present permissions of a user that need not be connected; null if it is unrestricted, or only its login would tell. */
    default @Nullable Permissions permissionsOf(String account, String verifiedName, @Nullable UserGrant grant) {
        return null;
    }
}
