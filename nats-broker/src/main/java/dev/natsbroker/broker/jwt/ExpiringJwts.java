package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.auth.JwtValidity;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Lists the JWTs that expire. Their signatures are not verified again, which would take too long for a check. */
public final class ExpiringJwts {
    private ExpiringJwts() {}

    /** Those of the operators, of the accounts that the server knows, and of their activations. */
    public static List<JwtValidity> of(OperatorMode mode) {
        List<JwtValidity> all = new ArrayList<>();
        mode.options().authorization().operator().operators().stream()
                .flatMap(text -> read(text, Token.Kind.OPERATOR))
                .forEach(token -> add(all, JwtValidity.Kind.OPERATOR, "", token.name(), token));
        for (TrustedAccount account : mode.accounts().values()) {
            add(all, JwtValidity.Kind.ACCOUNT, account.key(), "", account.token());
            for (JsonNode imported : account.token().nats().path("imports")) {
                String subject = imported.path("subject").asString("");
                read(imported.path("token").asString(""), Token.Kind.ACTIVATION)
                        .forEach(token -> add(all, JwtValidity.Kind.ACTIVATION, account.key(), subject, token));
            }
        }
        return all;
    }

    /** That of a leaf node remote, if it expires. */
    public static List<JwtValidity> ofRemote(Path file, CredentialsFile credentials) {
        List<JwtValidity> all = new ArrayList<>();
        read(credentials.jwt(), Token.Kind.USER)
                .forEach(token -> add(all, JwtValidity.Kind.LEAF_REMOTE, "", file.toString(), token));
        return all;
    }

    /** An invalid JWT is reported where it is used. */
    private static Stream<Token> read(String text, Token.Kind kind) {
        try {
            return text.isEmpty() ? Stream.empty() : Stream.of(Token.readAgain(text, kind));
        } catch (InvalidTokenException e) {
            return Stream.empty();
        }
    }

    private static void add(List<JwtValidity> all, JwtValidity.Kind kind, String account, String name, Token token) {
        if (token.expires() != 0) {
            all.add(new JwtValidity(kind, account, name, dateOf(token.issuedAt()), dateOf(token.expires())));
        }
    }

    /** The claims may hold any number. */
    static Instant dateOf(long seconds) {
        return Instant.ofEpochSecond(Math.max(0, Math.min(seconds, Instant.MAX.getEpochSecond())));
    }
}
