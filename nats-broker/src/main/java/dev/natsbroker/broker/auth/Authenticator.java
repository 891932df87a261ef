package dev.natsbroker.broker.auth;

import java.util.concurrent.CompletionStage;

/**
 * Finds the user for the credentials at one port: in the configuration, by an auth callout, or in a JWT. Only {@link ConnectionAdmission} asks.
 * Called on event loops, so nothing may block. Immutable.
 */
public interface Authenticator {
    /** What peers have to do. */
    LoginRequirements requirements();

    /** Decides at once, or later if that takes long: a slow password hash, a signature, an auth callout. */
    CompletionStage<AuthResult> authenticate(Credentials credentials);

    /** Decides about a peer that an earlier authenticator has admitted as {@code known}, without checking its {@link LoginProof} again. */
    CompletionStage<AuthResult> reauthenticate(Credentials credentials, UserIdentity known);
}
