package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.ExportLookup;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.config.SharingCheck;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.MappingTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Converts account JWTs to options. Accounts have different owners: an invalid part of one is skipped and logged, and must not keep the server
 * from serving the others. Used once, by one thread.
 */
final class AccountSet {
    private final Map<String, TrustedAccount> trusted;
    private final @Nullable String systemAccount;
    private final VerifiedTokens tokens;
    private final long seconds;
    private final ServerLog log;
    private final Map<String, AccountOptions> accounts = new LinkedHashMap<>();
    private final Map<String, List<Activations>> privateExports = new HashMap<>();

    /** The exports as they were signed. A skipped export still governs its subject; otherwise a wider export would expose it. */
    private final Map<String, List<ExportOptions>> signedExports = new HashMap<>();

    private long changesAt;

    /**
     * @param trusted the accounts by key; those that cannot be used at all are removed
     * @param seconds the time now, since 1970
     */
    AccountSet(
            Map<String, TrustedAccount> trusted,
            @Nullable String systemAccount,
            VerifiedTokens tokens,
            long seconds,
            ServerLog log) {
        this.trusted = trusted;
        this.systemAccount = systemAccount;
        this.tokens = tokens;
        this.seconds = seconds;
        this.log = log;
    }

    Map<String, AccountOptions> options() {
        trusted.values().removeIf(account -> !read(account));
        // Only now: an export must not name an importer that is removed afterwards.
        accounts.replaceAll((key, account) -> account.withExports(
                exports(Objects.requireNonNull(trusted.get(key)), account).toArray(ExportOptions[]::new)));
        SharingCheck check = new SharingCheck(Map.copyOf(accounts));
        accounts.replaceAll((key, account) -> account.withExports(account.exports().stream()
                        .filter(export -> isFine(key, check.problemOf(export)))
                        .toArray(ExportOptions[]::new))
                .withMappings(account.mappings().stream()
                        .filter(mapping -> isFine(key, problemOf(mapping)))
                        .toList()));
        SharingCheck shared = new SharingCheck(Map.copyOf(accounts));
        accounts.replaceAll((key, account) -> account.withImports(imports(key, account, shared)));
        return accounts;
    }

    /** When the options change even though no JWT does, in seconds since 1970; 0 for never. */
    long changesAt() {
        return changesAt;
    }

    private boolean read(TrustedAccount account) {
        try {
            AccountRules.requireKept(account.token(), tokens);
            AccountOptions signed = AccountReader.read(account.token());
            AccountOptions read = account.key().equals(systemAccount) ? SystemExports.addTo(signed) : signed;
            accounts.put(account.key(), withJetStreamUntilExpiry(read, account.token()));
            signedExports.put(account.key(), read.exports());
            return true;
        } catch (IllegalArgumentException e) {
            log.refused(
                    Level.WARN,
                    RefusalCause.ACCOUNT_NOT_LOADED.of("The JWT of account " + account.key()
                            + " cannot be used, and no client can authenticate in it: " + e.getMessage()));
            return false;
        }
    }

    /** No client can authenticate in an expired account, but imports, sources and schedules would keep filling its streams. */
    private AccountOptions withJetStreamUntilExpiry(AccountOptions account, Token token) {
        if (account.jetStream() == null || token.isExpiredAt(seconds)) {
            return account.withJetStream(null);
        }
        changesAt = TokenLimits.end(changesAt, token.expires());
        return account;
    }

    private boolean isFine(String account, @Nullable String problem) {
        if (problem != null) {
            log.refused(
                    Level.WARN,
                    RefusalCause.ACCOUNT_NOT_LOADED.of(
                            "A part of the JWT of account " + account + " is ignored: " + problem));
        }
        return problem == null;
    }

    static @Nullable String problemOf(MappingOptions mapping) {
        try {
            MappingTable.Builder table = MappingTable.builder(new Random());
            mapping.destinations()
                    .forEach(to -> table.add(mapping.source(), to.destination(), to.weightPercent(), to.cluster()));
            table.build();
            return null;
        } catch (IllegalArgumentException e) {
            return "the mapping of " + mapping.source() + ": " + e.getMessage();
        }
    }

    private ImportOptions[] imports(String key, AccountOptions account, SharingCheck check) {
        Set<String> seen = new HashSet<>();
        return account.imports().stream()
                .filter(imported -> isFine(key, check.problemOf(key, imported)))
                .filter(imported -> isFine(key, rejectionByExport(key, imported, check)))
                .filter(imported -> isFine(key, repetition(imported, seen)))
                .toArray(ImportOptions[]::new);
    }

    /** A service may have several local subjects, and a stream only one, as in nats-server. */
    private static @Nullable String repetition(ImportOptions imported, Set<String> seen) {
        String subject = imported.kind() == SharedKind.SERVICE ? imported.localSubject() : imported.subject();
        return seen.add(imported.kind() + " " + imported.account() + ' ' + subject)
                ? null
                : "there is already an import of " + subject + " from account " + imported.account()
                        + ": remove one of them";
    }

    private @Nullable String rejectionByExport(String key, ImportOptions imported, SharingCheck check) {
        ExportOptions export = ExportLookup.find(signedExports.getOrDefault(imported.account(), List.of()), imported);
        return export == null || check.problemOf(export) != null
                ? "the import of " + imported.subject() + " has no valid export: ask the exporter to correct it"
                : missingActivation(key, imported, export);
    }

    private @Nullable String missingActivation(String key, ImportOptions imported, ExportOptions export) {
        TrustedAccount importer = Objects.requireNonNull(trusted.get(key));
        boolean isAllowed = privateExports.getOrDefault(imported.account(), List.of()).stream()
                .filter(activations -> activations.areFor(export))
                .allMatch(activations -> activations.allows(importer, imported, seconds));
        return isAllowed
                ? null
                : "the import of " + imported.subject() + " has no valid activation token: ask the exporter for one";
    }

    /** The exports; those that need an activation are open to the accounts that have one, and left out if there is none. */
    private List<ExportOptions> exports(TrustedAccount account, AccountOptions read) {
        List<ExportOptions> open = new ArrayList<>();
        JsonNode claims = account.token().nats().path("exports");
        for (int i = 0; i < read.exports().size(); i++) {
            ExportOptions export = read.exports().get(i);
            if (!claims.path(i).path("token_req").asBoolean(false)) {
                open.add(export);
                continue;
            }
            Activations activations = new Activations(account, claims.path(i), tokens);
            privateExports
                    .computeIfAbsent(account.key(), key -> new ArrayList<>())
                    .add(activations);
            List<String> approved = trusted.values().stream()
                    .filter(importer -> isAnyValid(activations.of(importer)))
                    .map(TrustedAccount::key)
                    .toList();
            if (!approved.isEmpty()) {
                open.add(export.withAccounts(approved));
            }
        }
        return open;
    }

    private boolean isAnyValid(List<Token> activations) {
        boolean isAnyValid = false;
        for (Token activation : activations) {
            isAnyValid |= activation.isValidAt(seconds);
            if (!activation.isExpiredAt(seconds)) {
                long next = seconds < activation.notBefore() ? activation.notBefore() : activation.expires();
                changesAt = TokenLimits.end(changesAt, next);
            }
        }
        return isAnyValid;
    }
}
