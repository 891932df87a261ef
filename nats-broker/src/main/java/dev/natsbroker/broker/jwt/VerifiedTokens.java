package dev.natsbroker.broker.jwt;

import java.util.HashMap;
import java.util.Map;

/**
 * Reads tokens, and remembers those whose signatures were right: whenever one account changes, the tokens of all are read again. What the last
 * pass over all accounts did not read is forgotten. Used by one thread at a time.
 */
public final class VerifiedTokens {
    private Map<String, Token> ofLastPass = Map.of();
    private final Map<String, Token> ofThisPass = new HashMap<>();

    /** @throws InvalidTokenException if it is no such token */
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
