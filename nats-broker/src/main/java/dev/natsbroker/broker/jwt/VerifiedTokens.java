package dev.natsbroker.broker.jwt;

import java.util.HashMap;
import java.util.Map;

/**
 * Parses JWTs and caches those with a verified signature, because all account JWTs are read again at each reload. Entries that
 * the last pass over all accounts did not read are evicted. Used by one thread at a time.
 */
public final class VerifiedTokens {
    private Map<String, Token> ofLastPass = new HashMap<>();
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

    /** Evicts the JWTs of an account that was replaced or removed between two passes. */
    void forget(SignedAccount account) {
        ofLastPass.remove(account.trusted().text());
        account.activations().keySet().forEach(ofLastPass::remove);
    }

    void endPass() {
        ofLastPass = new HashMap<>(ofThisPass);
        ofThisPass.clear();
    }
}
