package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.Credentials;

/** MQTT has no field for a user JWT, so its password may be one. */
final class PasswordJwt {
    private PasswordJwt() {}

    /** Returns the credentials with the password as their JWT, if that applies. Checks a signature, so not on an event loop. */
    static Credentials apply(Credentials credentials) {
        String password = credentials.pass();
        if (!credentials.type().isMqtt() || credentials.jwt() != null || password == null) {
            return credentials;
        }
        try {
            Token.read(password, Token.Kind.USER);
            return credentials.withJwt(password);
        } catch (InvalidTokenException | IllegalArgumentException ordinaryPassword) {
            return credentials;
        }
    }
}
