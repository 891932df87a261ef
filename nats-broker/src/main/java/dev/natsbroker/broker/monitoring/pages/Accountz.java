package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.config.WeightedDestination;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.InterestStats;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.MatchCounts;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The page {@code /accountz}: the names of all accounts, or one account in detail. Thread-safe. */
public final class Accountz {
    private static final int ALL_PERCENT = 100;

    /**
     * A destination of a mapping.
     *
     * @param weight the cumulative percentage, including this destination
     */
    public record Destination(
            String subject, int weight, @OmitEmpty @Nullable String cluster) {}

    private final BrokerView view;

    Accountz(BrokerView view) {
        this.view = view;
    }

    Page read(Query query) {
        String name = query.text("acc");
        Account system = view.accounts().systemAccount();
        JsonObject page = new JsonObject()
                .with("server_id", view.serverId())
                .with("now", view.now())
                .withNonEmpty("system_account", system == null ? null : system.name());
        if (name.isEmpty()) {
            Stream<String> names = view.accounts().all().stream().map(Account::name);
            return Page.json(page.withNonEmpty("accounts", names.sorted().toList()));
        }
        Account account = view.accounts().find(name);
        if (account == null) {
            throw new BadQueryException("Account " + name + " does not exist");
        }
        return Page.json(page.with("account_detail", detail(account)));
    }

    private JsonObject detail(Account account) {
        List<Account> itself = List.of(account);
        AccountOptions options =
                view.options().accounts().getOrDefault(account.name(), AccountOptions.of(account.name()));
        String token = view.accountToken(account.name());
        AccountClaims claims = AccountClaims.of(token);
        List<JsonObject> exports =
                options.exports().stream().map(each -> export(each, claims)).toList();
        List<JsonObject> imports =
                options.imports().stream().map(this::imported).toList();
        Instant now = view.now();
        return new JsonObject()
                .with("account_name", account.name())
                .with("update_time", view.optionsLoadedAt())
                .withNonEmpty("is_system", account.isSystem())
                .with("expired", claims.isExpiredAt(now))
                .with("complete", true)
                .with("jetstream_enabled", hasJetStream(account))
                .with("leafnode_connections", account.leafNodes().here())
                .with("client_connections", account.connections())
                .with("subscriptions", account.interest().size())
                .withNonEmpty("mappings", mappings(account.name(), options))
                .withNonEmpty("exports", exports)
                .withNonEmpty("imports", imports)
                .withNonEmpty("jwt", token)
                .withNonEmpty("issuer_key", claims.issuer())
                .withNonEmpty("name_tag", claims.nameOr(account.name()))
                .withNonEmpty("tags", claims.tags())
                .withNonEmpty("decoded_jwt", claims.decoded())
                .withNonEmpty("validation_result_jwt", claims.issuesAt(now))
                .withNonEmpty("revoked_user", claims.revokedUsers())
                .with("sublist_stats", InterestStats.of(itself, MatchCounts.of(view, itself)));
    }

    private boolean hasJetStream(Account account) {
        JetStreamView jetStream = view.jetStream();
        return jetStream != null && jetStream.engine().account(account.name()) != null;
    }

    private static JsonObject export(ExportOptions export, AccountClaims claims) {
        String type = typeOf(export.kind());
        String responses = switch (export.response()) {
            case SINGLETON -> "Singleton";
            case STREAM -> "Streamed";
            case CHUNKED -> "Chunked";
        };
        return new JsonObject()
                .with("subject", export.subject())
                .with("type", type)
                .withNonEmpty("token_req", claims.requiresActivation(type, export.subject()))
                .withNonEmpty("response_type", export.kind() == SharedKind.SERVICE ? responses : null)
                .withNonEmpty("service_latency", latency(export.latency()))
                .withNonEmpty("approved_accounts", export.accounts())
                .withNonEmpty("revoked_activations", claims.revokedActivations(type, export.subject()));
    }

    private JsonObject imported(ImportOptions imported) {
        boolean isService = imported.kind() == SharedKind.SERVICE;
        return new JsonObject()
                .with("subject", imported.subject())
                .with("account", imported.account())
                .withNonEmpty("to", isService ? imported.localSubject() : null)
                .withNonEmpty("local_subject", imported.localSubject())
                .with("type", typeOf(imported.kind()))
                .with("invalid", false) // a server does not start with such an import
                .with("share", imported.share())
                .with("tracking", false)
                .withNonEmpty("latency", isService ? latencyOfExport(imported) : null);
    }

    private @Nullable JsonObject latencyOfExport(ImportOptions imported) {
        return Optional.ofNullable(view.options().accounts().get(imported.account())).stream()
                .flatMap(exporter -> exporter.exports().stream())
                .filter(each ->
                        each.kind() == SharedKind.SERVICE && Subjects.covers(each.subject(), imported.subject()))
                .findFirst()
                .map(export -> latency(export.latency()))
                .orElse(null);
    }

    private static @Nullable JsonObject latency(@Nullable LatencyOptions options) {
        return options == null
                ? null
                : new JsonObject().with("sampling", options.samplingPercent()).with("results", options.subject());
    }

    private static String typeOf(SharedKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private Map<String, List<Destination>> mappings(String account, AccountOptions options) {
        Map<String, List<Destination>> bySource = new TreeMap<>();
        (account.equals(Account.DEFAULT_NAME) ? view.options().mappings() : options.mappings())
                .forEach(mapping -> bySource.put(mapping.source(), destinations(mapping)));
        return bySource;
    }

    /** The destinations as they are chosen from: those for any cluster first, then those of each cluster. */
    public static List<Destination> destinations(MappingOptions mapping) {
        Map<String, List<WeightedDestination>> byCluster = new LinkedHashMap<>();
        byCluster.put("", new ArrayList<>());
        for (WeightedDestination to : mapping.destinations()) {
            byCluster
                    .computeIfAbsent(Objects.requireNonNullElse(to.cluster(), ""), cluster -> new ArrayList<>())
                    .add(to);
        }
        boolean mayLose =
                mapping.destinations().stream().anyMatch(to -> to.destination().equals(mapping.source()));
        List<Destination> all = new ArrayList<>();
        byCluster.forEach((cluster, group) -> all.addAll(cumulated(group, cluster, mapping.source(), mayLose)));
        return all;
    }

    private static List<Destination> cumulated(
            List<WeightedDestination> group, String cluster, String source, boolean mayLose) {
        List<WeightedDestination> choices = new ArrayList<>(group);
        int sum = group.stream().mapToInt(WeightedDestination::weightPercent).sum();
        if (sum != ALL_PERCENT && !mayLose) {
            choices.add(new WeightedDestination(unchanged(source), ALL_PERCENT - sum, null));
        }
        choices.sort(Comparator.comparingInt(WeightedDestination::weightPercent));
        List<Destination> cumulated = new ArrayList<>();
        int upTo = 0;
        for (WeightedDestination to : choices) {
            upTo += to.weightPercent();
            cumulated.add(new Destination(to.destination(), upTo, cluster.isEmpty() ? null : cluster));
        }
        return cumulated;
    }

    /** The transform that maps {@code source} to itself: its wildcards numbered. */
    private static String unchanged(String source) {
        String[] tokens = source.split("\\.", -1);
        int wildcards = 0;
        for (int i = 0; i < tokens.length; i++) {
            if (tokens[i].equals("*")) {
                wildcards++;
                tokens[i] = "$" + wildcards;
            }
        }
        return String.join(".", tokens);
    }
}
