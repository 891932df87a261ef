package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.subject.AccountFunctions;
import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Decides who may import an export that requires an activation: a JWT by which the exporting account grants it to one other account.
 * Immutable.
 *
 * @param exporter the account that exports
 * @param export the export, as its JWT has it
 */
record Activations(TrustedAccount exporter, JsonNode export) {
    static Activations ofExport(TrustedAccount exporter, int index) {
        return new Activations(exporter, exporter.token().nats().path("exports").path(index));
    }

    /**
     * The activations in the imports of an account, by their texts; without those whose algorithm is not allowed.
     *
     * @throws InvalidTokenException if one cannot be read
     */
    static Map<String, Token> in(Token account, VerifiedTokens tokens, AllowedAlgorithms algorithms) {
        Map<String, Token> activations = new HashMap<>();
        for (JsonNode imported : account.nats().path("imports")) {
            String text = imported.path("token").asString("");
            if (!text.isEmpty()) {
                activations.put(text, tokens.read(text, Token.Kind.ACTIVATION));
            }
        }
        activations.values().removeIf(activation -> !algorithms.allows(activation));
        return Map.copyOf(activations);
    }

    /** False for a public export. */
    boolean areRequired() {
        return export.path("token_req").asBoolean(false);
    }

    /** The activations that an account has, regardless of their validity periods. */
    List<Token> of(SignedAccount importer) {
        List<Token> activations = new ArrayList<>();
        for (JsonNode imported : importer.trusted().token().nats().path("imports")) {
            boolean isThis = imported.path("account").asString("").equals(exporter.key())
                    && AccountReader.kind(imported) == AccountReader.kind(export);
            Token token =
                    isThis ? importer.activations().get(imported.path("token").asString("")) : null;
            if (token != null && isActivation(token, importer)) {
                activations.add(token);
            }
        }
        return activations;
    }

    /** Whether these are the activations of that export. */
    boolean areFor(ExportOptions read) {
        String subject = export.path("subject").asString("");
        return AccountReader.kind(export) == read.kind()
                && AccountFunctions.of(exporter.key()).resolve(subject).equals(read.subject());
    }

    /** Whether an account may have this import at a time: an activation for one part of an export grants no other part. */
    boolean allows(SignedAccount importer, ImportOptions imported, long seconds) {
        // An activation repeats the import's subject as it is written, so its functions mean the same.
        AccountFunctions functions = AccountFunctions.ofImport(importer.key(), exporter.key());
        return of(importer).stream()
                .anyMatch(token -> token.isValidAt(seconds) && covers(functions.resolve(subjectOf(token)), imported));
    }

    /** Whether the subject of an activation covers an import's subject, however the import writes its wildcards. */
    static boolean covers(String granted, ImportOptions imported) {
        return Subjects.covers(
                granted.getBytes(StandardCharsets.UTF_8),
                SubjectPairing.of(imported.subject(), imported.localSubject()).fromPattern());
    }

    static String subjectOf(Token activation) {
        return activation.nats().path("subject").asString("");
    }

    private boolean isActivation(Token token, SignedAccount importer) {
        String account = token.nats().path("issuer_account").asString("");
        boolean isFromExporter = (token.issuer().equals(exporter.key()) || account.equals(exporter.key()))
                && exporter.signsActivationsWith(token.issuer());
        return isFromExporter
                && token.subject().equals(importer.key())
                && !isRevoked(token)
                && AccountReader.kindNamed(token.nats().path("kind").asString("")) == AccountReader.kind(export);
    }

    private boolean isRevoked(Token token) {
        JsonNode revocations = export.path("revocations");
        return isRevoked(revocations.path(token.subject()), token) || isRevoked(revocations.path("*"), token);
    }

    private static boolean isRevoked(JsonNode upTo, Token token) {
        return upTo.isNumber() && token.issuedAt() <= upTo.asLong(0);
    }
}
