package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.PostQuantumKeys;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * nats-server's rules for account claims, beyond {@link AccountRules}. They apply to updates, whose sender can correct them. A JWT from
 * another source may have been stored earlier, and loses only its unusable parts.
 */
final class UpdateRules {
    private static final int PERCENT_MAX = 100;
    private static final Set<String> RESPONSE_TYPES = Set.of("", "Singleton", "Stream", "Chunked");
    private static final Pattern REFERENCE = Pattern.compile("\\$[0-9]{1,9}");

    private UpdateRules() {}

    /** @throws IllegalArgumentException with the first rule that the claims break */
    static void requireKept(JsonNode nats) {
        nats.path("exports").forEach(UpdateRules::requireExport);
        nats.path("imports").forEach(UpdateRules::requireImport);
        requireSeparateExports(nats.path("exports"));
        requireSeparateServices(nats.path("imports"));
        for (JsonNode key : nats.path("signing_keys")) {
            requireKey(NKey.Type.ACCOUNT, key.isObject() ? text(key, "key") : key.asString(""), "signing_keys");
        }
        requirePermissions(nats.at("/default_permissions/pub"), false);
        requirePermissions(nats.at("/default_permissions/sub"), true);
        requireCallout(nats.path("authorization"));
        require(!nats.at("/limits/tiered_limits").has(""), "a tier of JetStream limits needs a name, such as R1");
    }

    private static void requireExport(JsonNode export) {
        String what = requireShared(export, "export");
        long threshold = export.path("response_threshold").asLong(0);
        String responses = text(export, "response_type");
        JsonNode latency = export.path("service_latency");
        if (isService(export)) {
            require(
                    RESPONSE_TYPES.contains(responses),
                    what + " has the response_type " + Subjects.quote(responses)
                            + ": use Singleton, Stream or Chunked");
            require(threshold >= 0, what + " has a negative response_threshold");
        } else {
            requireOnlyFor("services", responses.isEmpty(), what, "response_type");
            requireOnlyFor("services", threshold == 0, what, "response_threshold");
            requireOnlyFor("services", !latency.isObject(), what, "service_latency");
            requireOnlyFor("services", !export.path("allow_trace").asBoolean(false), what, "allow_trace");
        }
        if (latency.isObject()) {
            requireLatency(latency, what);
        }
        int position = export.path("account_token_position").asInt(0);
        List<String> tokens = tokens(text(export, "subject"));
        require(
                position == 0
                        || position > 0
                                && position <= tokens.size()
                                && tokens.get(position - 1).equals("*"),
                what + " has no * at its account_token_position " + position);
    }

    private static void requireLatency(JsonNode latency, String what) {
        long sampling = latency.path("sampling").asLong(0);
        require(sampling >= 0 && sampling <= PERCENT_MAX, what + " samples " + sampling + " percent: use 1 to 100");
        String results = text(latency, "results");
        requireSubject(results, "the latency results of " + what);
        require(Subjects.isLiteral(results), "the subject for the latency results of " + what + " has wildcards");
    }

    private static void requireImport(JsonNode imported) {
        String what = requireShared(imported, "import");
        require(!text(imported, "account").isEmpty(), what + " names no account to import from");
        if (isService(imported)) {
            requireOnlyFor("streams", !imported.path("allow_trace").asBoolean(false), what, "allow_trace");
        } else {
            requireOnlyFor("services", !imported.path("share").asBoolean(false), what, "share");
        }
        String local = text(imported, "local_subject");
        if (!local.isEmpty()) {
            require(text(imported, "to").isEmpty(), what + " has both local_subject and to: remove to");
            requireSubject(local, "the local_subject of " + what);
            require(
                    hasWildcardsOf(tokens(text(imported, "subject")), tokens(local)),
                    what + " has the local_subject " + Subjects.quote(local)
                            + ": it needs a * or $n for each * of the subject, and > only if that has one");
        }
    }

    private static boolean hasWildcardsOf(List<String> subject, List<String> local) {
        int stars = Collections.frequency(subject, "*");
        List<Integer> references = local.stream()
                .filter(REFERENCE.asMatchPredicate())
                .map(token -> Integer.parseInt(token.substring(1)))
                .toList();
        return subject.get(subject.size() - 1).equals(">")
                        == local.get(local.size() - 1).equals(">")
                && references.stream().allMatch(reference -> reference <= stars)
                && references.size() + Collections.frequency(local, "*") == stars;
    }

    /** Checks what exports and imports have in common, and returns how errors name this one. */
    private static String requireShared(JsonNode shared, String noun) {
        String subject = text(shared, "subject");
        requireSubject(subject, "an " + noun);
        String what = "the " + noun + " of " + Subjects.quote(subject);
        require(!text(shared, "type").isEmpty(), what + " has no type: use stream or service");
        return what;
    }

    private static void requireSeparateExports(JsonNode exports) {
        exports.valueStream()
                .collect(Collectors.groupingBy(
                        AccountReader::kind,
                        Collectors.mapping(export -> text(export, "subject"), Collectors.toList())))
                .values()
                .forEach(subjects -> requireSeparate(subjects, "exports"));
    }

    private static void requireSeparateServices(JsonNode imports) {
        imports.valueStream()
                .filter(UpdateRules::isService)
                .collect(Collectors.groupingBy(
                        imported -> text(imported, "account"),
                        Collectors.mapping(UpdateRules::comparedSubject, Collectors.toList())))
                .forEach((account, subjects) -> requireSeparate(subjects, "imports of services from " + account));
    }

    /** nats-server compares {@code to} where there is one, although that is the exporter's subject. */
    private static String comparedSubject(JsonNode imported) {
        String local = tokens(text(imported, "local_subject")).stream()
                .map(token -> REFERENCE.matcher(token).matches() ? "*" : token)
                .collect(Collectors.joining("."));
        String renamed = local.isEmpty() ? text(imported, "to") : local;
        return renamed.isEmpty() ? text(imported, "subject") : renamed;
    }

    private static void requireSeparate(List<String> subjects, String what) {
        Set<String> seen = new HashSet<>();
        for (String wide : subjects) {
            require(seen.add(wide), "two " + what + " have the subject " + Subjects.quote(wide) + ": remove one");
            if (Subjects.isLiteral(wide)) {
                continue;
            }
            for (String narrow : subjects) {
                if (!narrow.equals(wide) && Subjects.covers(wide, narrow)) {
                    throw new IllegalArgumentException("of the " + what + ", " + Subjects.quote(wide) + " contains "
                            + Subjects.quote(narrow) + ": remove one");
                }
            }
        }
    }

    private static void requirePermissions(JsonNode rules, boolean mayNameQueue) {
        for (String list : List.of("allow", "deny")) {
            for (String rule : TokenPermissions.texts(rules.path(list))) {
                int space = mayNameQueue ? rule.indexOf(' ') : -1;
                if (space >= 0) {
                    requireSubject(rule.substring(0, space), "a default permission");
                }
                requireSubject(rule.substring(space + 1), "a default permission");
            }
        }
    }

    private static void requireCallout(JsonNode authorization) {
        List<String> users = TokenPermissions.texts(authorization.path("auth_users"));
        List<String> accounts = TokenPermissions.texts(authorization.path("allowed_accounts"));
        require(accounts.isEmpty() || !users.isEmpty(), "authorization has allowed_accounts, but no auth_users");
        users.forEach(user -> requireKey(NKey.Type.USER, user, "auth_users"));
        if (!accounts.equals(List.of("*"))) {
            accounts.forEach(account -> requireKey(NKey.Type.ACCOUNT, account, "allowed_accounts"));
        }
        if (!text(authorization, "xkey").isEmpty()) {
            requireKey(NKey.Type.CURVE, text(authorization, "xkey"), "xkey");
        }
    }

    private static void requireKey(NKey.Type type, String key, String claim) {
        require(!PostQuantumKeys.isKey(key), claim + ": " + PostQuantumKeys.REFUSAL);
        require(
                NKey.isPublicKey(type, key),
                Subjects.quote(key) + " in " + claim + " is not a public "
                        + type.name().toLowerCase(Locale.ROOT) + " key");
    }

    private static void requireSubject(String subject, String owner) {
        require(
                !subject.contains(" ") && !tokens(subject).contains(""),
                "the subject " + Subjects.quote(subject) + " of " + owner + " has a space or an empty token");
    }

    private static void requireOnlyFor(String kinds, boolean isAbsent, String what, String claim) {
        require(isAbsent, what + " has " + claim + ", which is only for " + kinds);
    }

    private static boolean isService(JsonNode shared) {
        return AccountReader.kind(shared) == SharedKind.SERVICE;
    }

    private static List<String> tokens(String subject) {
        return List.of(subject.split("\\.", -1));
    }

    private static String text(JsonNode object, String claim) {
        return object.path(claim).asString("");
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
