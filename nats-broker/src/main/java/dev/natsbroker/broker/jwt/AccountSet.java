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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Converts account JWTs to options. Accounts have different owners: an invalid part of one is skipped and logged, and must not keep the server
 * from serving the others. It looks only at the accounts that have changed, and at those that share something with them; at a start or a reload,
 * all accounts are new. Used once, by one thread.
 */
final class AccountSet {
    private final LoadedAccounts before;
    private final @Nullable String systemAccount;
    private final VerifiedTokens tokens;
    private final AllowedAlgorithms algorithms;
    private final long seconds;
    private final ServerLog log;
    private final Set<String> changed = new TreeSet<>();
    private final Set<String> importers = new TreeSet<>();
    private TreePMap<String, TrustedAccount> trusted;
    private TreePMap<String, SignedAccount> signed;
    private TreePMap<String, List<List<String>>> approved;
    private TreePMap<String, AccountOptions> offered;
    private TreePMap<String, AccountOptions> options;
    private TreePMap<String, SignedAccount> byTime;
    private ImportGraph graph;

    /** @param seconds the time now, since 1970 */
    AccountSet(
            LoadedAccounts before,
            @Nullable String systemAccount,
            VerifiedTokens tokens,
            AllowedAlgorithms algorithms,
            long seconds,
            ServerLog log) {
        this.before = before;
        this.systemAccount = systemAccount;
        this.tokens = tokens;
        this.algorithms = algorithms;
        this.seconds = seconds;
        this.log = log;
        this.trusted = before.trusted();
        this.signed = before.signed();
        this.approved = before.approved();
        this.offered = before.offered();
        this.options = before.options();
        this.byTime = before.byTime();
        this.graph = before.imports();
    }

    /** Adds or replaces an account; removes it if it cannot be used at all. */
    void put(TrustedAccount account) {
        remove(account.key());
        SignedAccount read = read(account);
        if (read != null) {
            changed.add(read.key());
            trusted = trusted.plus(read.key(), account);
            signed = signed.plus(read.key(), read);
            graph = graph.with(read);
            byTime = read.changesAt() == 0 ? byTime : byTime.plus(LoadedAccounts.timeKeyOf(read), read);
        }
    }

    void remove(String key) {
        SignedAccount gone = signed.get(key);
        if (gone != null) {
            changed.add(key);
            trusted = trusted.minus(key);
            signed = signed.minus(key);
            approved = approved.minus(key);
            offered = offered.minus(key);
            options = options.minus(key);
            graph = graph.without(gone);
            byTime = byTime.minus(LoadedAccounts.timeKeyOf(gone));
        }
    }

    /** Decides about exports and imports. Called after all changes: an export must not name an importer that is removed afterwards. */
    LoadedAccounts finish() {
        importers.addAll(changed);
        for (String key : changed) {
            importers.addAll(graph.importersOf(key));
            SignedAccount account = signed.get(key);
            if (account != null) {
                List<List<String>> none =
                        Collections.nCopies(account.options().exports().size(), List.of());
                offer(account, approve(account, none, graph.importersOf(key)));
            }
        }
        changedImportersByExporter().forEach(this::approveAgain);
        addPossibleCycles();
        SharingCheck check = new SharingCheck(offered);
        for (String key : importers) {
            AccountOptions account = offered.get(key);
            if (account != null) {
                options = options.plus(key, account.withImports(imports(key, account, check)));
            }
        }
        return new LoadedAccounts(trusted, signed, approved, offered, options, byTime, graph);
    }

    /** The accounts that were added, replaced or removed. */
    Set<String> changed() {
        return changed;
    }

    /** Those, and the other accounts whose imports {@link #finish} has checked again. */
    Set<String> importers() {
        return importers;
    }

    private @Nullable SignedAccount read(TrustedAccount account) {
        try {
            Token token = account.token();
            AccountRules.requireKept(token, tokens);
            AccountOptions claimed = AccountReader.read(token);
            AccountOptions read = account.key().equals(systemAccount)
                    ? SystemExports.addTo(claimed).withJetStream(null) // the system account never has JetStream
                    : withJetStreamUntilExpiry(claimed, token);
            Map<String, Token> activations = Activations.in(token, tokens, algorithms);
            long changesAt = read.jetStream() == null ? 0 : token.expires();
            for (Token activation : activations.values()) {
                changesAt = TokenLimits.end(changesAt, nextChangeOf(activation));
            }
            return new SignedAccount(account, withUsableMappings(read), activations, changesAt);
        } catch (IllegalArgumentException e) {
            log.refused(
                    Level.WARN,
                    RefusalCause.ACCOUNT_NOT_LOADED.of("The JWT of account " + account.key()
                            + " cannot be used, and no client can authenticate in it: " + e.getMessage()));
            return null;
        }
    }

    /** No client can authenticate in an expired account, but imports, sources and schedules would keep filling its streams. */
    private AccountOptions withJetStreamUntilExpiry(AccountOptions account, Token token) {
        return token.isExpiredAt(seconds) ? account.withJetStream(null) : account;
    }

    private long nextChangeOf(Token activation) {
        if (activation.isExpiredAt(seconds)) {
            return 0;
        }
        return seconds < activation.notBefore() ? activation.notBefore() : activation.expires();
    }

    private AccountOptions withUsableMappings(AccountOptions account) {
        return account.withMappings(account.mappings().stream()
                .filter(mapping -> isFine(account.name(), problemOf(mapping)))
                .toList());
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

    /** A skipped export still governs its subject; otherwise a wider export would expose it. */
    private @Nullable String rejectionByExport(String key, ImportOptions imported, SharingCheck check) {
        SignedAccount exporter = signedOf(imported.account());
        ExportOptions export = ExportLookup.find(exporter.options().exports(), imported);
        return export == null || check.problemOf(export) != null
                ? "the import of " + imported.subject() + " has no valid export: ask the exporter to correct it"
                : missingActivation(signedOf(key), imported, exporter, export);
    }

    private @Nullable String missingActivation(
            SignedAccount importer, ImportOptions imported, SignedAccount exporter, ExportOptions export) {
        boolean isAllowed = IntStream.range(0, exporter.options().exports().size())
                .mapToObj(index -> Activations.ofExport(exporter.trusted(), index))
                .filter(activations -> activations.areRequired() && activations.areFor(export))
                .allMatch(activations -> activations.allows(importer, imported, seconds));
        return isAllowed
                ? null
                : "the import of " + imported.subject() + " has no valid activation token: ask the exporter for one";
    }

    private SignedAccount signedOf(String key) {
        return Objects.requireNonNull(signed.get(key));
    }

    /** The accounts that the former and the present imports of an account name. */
    private List<String> exportersOf(String key) {
        return Stream.of(before.signed(), signed)
                .flatMap(accounts -> Stream.ofNullable(accounts.get(key)))
                .flatMap(account -> account.exporters().stream())
                .distinct()
                .toList();
    }

    /** Only for exporters that have not changed themselves. */
    private Map<String, List<String>> changedImportersByExporter() {
        Map<String, List<String>> byExporter = new TreeMap<>();
        for (String key : changed) {
            for (String exporter : exportersOf(key)) {
                if (!changed.contains(exporter) && signed.containsKey(exporter)) {
                    byExporter
                            .computeIfAbsent(exporter, any -> new ArrayList<>())
                            .add(key);
                }
            }
        }
        return byExporter;
    }

    /** The other importers are affected only if an export gains its first account or loses its last one, and so appears or disappears. */
    private void approveAgain(String key, List<String> candidates) {
        SignedAccount exporter = signedOf(key);
        List<List<String>> former = Objects.requireNonNull(approved.get(key));
        List<List<String>> present = approve(exporter, former, candidates);
        if (present.equals(former)) {
            return;
        }
        List<ExportOptions> exports = offer(exporter, present);
        options = options.plus(
                key, Objects.requireNonNull(options.get(key)).withExports(exports.toArray(ExportOptions[]::new)));
        if (IntStream.range(0, present.size())
                .anyMatch(i -> present.get(i).isEmpty() != former.get(i).isEmpty())) {
            importers.addAll(graph.importersOf(key));
        }
    }

    /** The approved accounts of each export, after a new decision about the {@code candidates}. */
    private List<List<String>> approve(
            SignedAccount exporter, List<List<String>> former, Collection<String> candidates) {
        List<List<String>> present = new ArrayList<>(former);
        for (int i = 0; i < former.size(); i++) {
            Activations activations = Activations.ofExport(exporter.trusted(), i);
            if (activations.areRequired()) {
                present.set(i, approve(activations, former.get(i), candidates));
            }
        }
        return List.copyOf(present);
    }

    private List<String> approve(Activations activations, List<String> former, Collection<String> candidates) {
        List<String> present = new ArrayList<>(former);
        for (String key : candidates) {
            SignedAccount importer = signed.get(key);
            boolean isApproved =
                    importer != null && activations.of(importer).stream().anyMatch(token -> token.isValidAt(seconds));
            int index = Collections.binarySearch(present, key);
            if (isApproved && index < 0) {
                present.add(-index - 1, key);
            } else if (!isApproved && index >= 0) {
                present.remove(index);
            }
        }
        return List.copyOf(present);
    }

    /** Exports that need an activation are open to the accounts that have one, and left out if there is none. */
    private List<ExportOptions> offer(SignedAccount account, List<List<String>> approvals) {
        SharingCheck check = new SharingCheck(Map.of());
        List<ExportOptions> open = new ArrayList<>();
        for (int i = 0; i < approvals.size(); i++) {
            ExportOptions export = account.options().exports().get(i);
            boolean isPublic = !Activations.ofExport(account.trusted(), i).areRequired();
            if ((isPublic || !approvals.get(i).isEmpty()) && isFine(account.key(), check.problemOf(export))) {
                open.add(export.withAccounts(approvals.get(i)));
            }
        }
        approved = approved.plus(account.key(), approvals);
        offered = offered.plus(account.key(), account.options().withExports(open.toArray(ExportOptions[]::new)));
        return open;
    }

    /** Each account of a cycle loses its import, so changed imports may affect any account that they lead to, or have led to. */
    private void addPossibleCycles() {
        Deque<String> ahead = new ArrayDeque<>();
        for (String key : changed) {
            boolean isImported = !graph.importersOf(key).isEmpty()
                    || !before.imports().importersOf(key).isEmpty();
            if (isImported && !importsOf(before.signed().get(key)).equals(importsOf(signed.get(key)))) {
                ahead.add(key);
            }
        }
        Set<String> reached = new HashSet<>(ahead);
        while (!ahead.isEmpty()) {
            String key = ahead.remove();
            List<String> exporters = exportersOf(key);
            if (!exporters.isEmpty()) {
                importers.add(key);
            }
            exporters.stream().filter(reached::add).forEach(ahead::add);
        }
    }

    private static List<ImportOptions> importsOf(@Nullable SignedAccount account) {
        return account == null ? List.of() : account.options().imports();
    }
}
