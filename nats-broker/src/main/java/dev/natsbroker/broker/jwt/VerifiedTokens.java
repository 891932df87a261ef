package dev.natsbroker.broker.jwt;

import java.util.HashMap;
import java.util.Map;

/**
 * Parses JWTs and caches those with a verified signature, because all account JWTs are read again whenever one account changes. Entries that
 * the last pass over all accounts did not read are evicted. Used by one thread at a time.
 */
public final class VerifiedTokens {
    private Map<String, Token> ofLastPass = Map.of();
    private final Map<String, Token> ofThisPass = new HashMap<>();

    /** @throws InvalidTokenException if it is not such a JWT */
    Token read(String text, Token.Kind kind) {
        Token known = ofThisPass.containsKey(text) ? ofThisPass.get(text) : ofLastPass.get(text);
        if (known == null) {
            known = Token.read(text, kind);
        } else {
            known.requireKind(kind);
        }
        ofThisPass.put(text, known);
        return known;
    }

    void endPass() {
        ofLastPass = Map.copyOf(ofThisPass);
        ofThisPass.clear();
    }
}
