package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The rules that invalidate a whole account JWT, as in nats-server: more imports or exports than allowed, and activations that do not match. */
final class AccountRules {
    private AccountRules() {}

    /** @throws IllegalArgumentException with the first rule that the account breaks */
    static void requireKept(Token account, VerifiedTokens tokens) {
        requireWithinLimit(account.nats(), "imports");
        requireWithinLimit(account.nats(), "exports");
        requireAllowedWildcards(account.nats());
        for (JsonNode imported : account.nats().path("imports")) {
            String text = imported.path("token").asString("");
            if (!text.isEmpty()) {
                requireFitting(text, account, AccountReader.imported(imported), tokens);
            }
        }
    }

    private static void requireWithinLimit(JsonNode nats, String shared) {
        long limit = nats.path("limits").path(shared).asLong(0);
        if (limit >= 0 && nats.path(shared).size() > limit) {
            throw new IllegalArgumentException("the account contains more " + shared + " than allowed by the operator");
        }
    }

    private static void requireAllowedWildcards(JsonNode nats) {
        JsonNode limits = nats.path("limits");
        if (limits.path("exports").asLong(0) < 0 || limits.path("wildcards").asBoolean(false)) {
            return;
        }
        for (JsonNode export : nats.path("exports")) {
            byte[] subject = export.path("subject").asString("").getBytes(StandardCharsets.UTF_8);
            if (!Subjects.isLiteral(subject, 0, subject.length)) {
                throw new IllegalArgumentException(
                        "the account contains wildcard exports that are not allowed by the operator");
            }
        }
    }

    private static void requireFitting(String text, Token account, ImportOptions imported, VerifiedTokens tokens) {
        String problem;
        try {
            problem = misfit(tokens.read(text, Token.Kind.ACTIVATION), account, imported);
        } catch (InvalidTokenException e) {
            problem = "cannot be read (" + e.getMessage() + ")";
        }
        if (problem != null) {
            throw new IllegalArgumentException("activation token " + problem + " for import "
                    + Subjects.quote(imported.subject()) + ": ask the exporter for a new one");
        }
    }

    private static @Nullable String misfit(Token activation, Token account, ImportOptions imported) {
        JsonNode nats = activation.nats();
        if (!activation.issuer().equals(imported.account())
                && !nats.path("issuer_account").asString("").equals(imported.account())) {
            return "doesn't match account";
        }
        if (!activation.subject().equals(account.subject())) {
            return "was issued to another account";
        }
        if (AccountReader.kindNamed(nats.path("kind").asString("")) != imported.kind()) {
            return "has the wrong kind";
        }
        return Activations.covers(Activations.subjectOf(activation), imported) ? null : "has too narrow a subject";
    }
}
