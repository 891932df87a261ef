package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.NkeyText;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The options of operator mode. */
public final class OperatorKeys {

    static final OptionBlock TOP = new OptionBlock();

    /** The prefix of every JWT: the encoded first characters of a JSON object. */
    private static final String TOKEN_PREFIX = "eyJ";

    private static final String ACCOUNT_SERVER = "\"account_server_url\"\\s*:\\s*\"(https?://[^\"]+?)/?\"";

    public static final Option<List<String>> OPERATORS = TOP.option(
                    OptionType.parsed(List.class, OperatorKeys::operators),
                    List.<String>of(),
                    "operator",
                    "operators",
                    "root",
                    "roots",
                    "root_operator",
                    "root_operators")
            .reloads("trusted operators")
            .reloadText("[to renew an operator](../operator-mode.md#renewing-the-operator)")
            .doc("operator JWTs, or the paths of their files; see [operator mode](../operator-mode.md)");
    public static final Option<List<String>> TRUSTED_KEYS = TOP.option(
                    OptionType.parsed(List.class, OperatorKeys::trustedKeys),
                    List.<String>of(),
                    "trusted_keys",
                    "trusted")
            .fixed("TrustedKeys")
            .doc("public keys of trusted operators, instead of `operator`");

    static {
        TOP.optional(ResolverKeys.TYPE, "resolver", "account_resolver", "accounts_resolver")
                .doc(
                        "`MEMORY`, `URL(https://…/)`, or a block. With the types `full` and `cache`, the server can start without the system account's JWT and fetch it from other servers",
                        "the `account_server_url` of the only operator if nothing is preloaded, else `MEMORY`")
                .reloadText("[restart](#validating-and-reloading), except for a new URL")
                .readBy(OperatorKeys::resolver);
    }

    static final Option<@Nullable ResolverOptions> RESOLVER =
            TOP.<@Nullable ResolverOptions>derived(null, "resolver.full").fixed("AccountResolver");
    static final Option<ResolverLimits> RESOLVER_LIMITS =
            TOP.derived(ResolverLimits.DEFAULTS, "resolver.limits").fixed("AccountResolverLimits");
    static final Option<@Nullable URI> ACCOUNT_URL =
            TOP.<@Nullable URI>derived(null, "resolver.url").reloads("account resolver URL");
    static final Option<Boolean> ASKS_SERVERS =
            TOP.derived(false, "resolver.cache").fixed("AccountCacheResolver");
    public static final Option<@Nullable TlsOptions> RESOLVER_TLS = TOP.optional(
                    ListenerKeys.TLS_FOR_REMOTES, "resolver_tls")
            .reloads("account resolver TLS")
            .doc("a [`tls` block](#tls) for the `URL` resolver");
    public static final Option<Set<String>> PINNED_ACCOUNTS = TOP.option(
                    OptionType.parsed(List.class, OperatorKeys::pinnedAccounts),
                    Set.<String>of(),
                    "resolver_pinned_accounts")
            .reloads("resolver pinned accounts")
            .doc("public keys of the only accounts that accept connections", "all");
    public static final Option<Map<String, String>> PRELOAD = TOP.option(
                    OptionType.custom(Map.class, OperatorKeys::preload), Map.<String, String>of(), "resolver_preload")
            .reloads("account resolver")
            .doc("account JWTs by public key");
    public static final Option<@Nullable String> DEFAULT_SENTINEL = TOP.optional(
                    OptionType.parsed(String.class, OptionType.TEXT.parser()), "default_sentinel")
            .reloads("default_sentinel")
            .doc(
                    "user JWT for clients that connect without one; it must be a bearer token, by its own claim or by the scope of its signing key");

    public static final Option<List<String>> ALLOWED_ALGORITHMS = TOP.option(
                    OptionType.parsed(List.class, SigningAlgorithms::read), List.<String>of(), "allowed_algorithms")
            .range(SigningAlgorithms::problemOf)
            .reloads()
            .doc(
                    "[signature algorithms](#signature-algorithms) of JWTs: `ed25519-nkey`, or `ed25519`, which also allows JWTs of version 1",
                    "all");

    private OperatorKeys() {}

    static OperatorOptions get(OptionValues values) {
        return new OperatorOptions(
                values.get(OPERATORS),
                values.get(TRUSTED_KEYS),
                values.get(PRELOAD),
                values.get(RESOLVER),
                values.get(ACCOUNT_URL),
                values.get(ASKS_SERVERS),
                values.get(DEFAULT_SENTINEL),
                values.get(RESOLVER_TLS),
                values.get(PINNED_ACCOUNTS),
                values.get(RESOLVER_LIMITS));
    }

    static void set(OptionValues values, OperatorOptions options) {
        values.set(OPERATORS, options.operators())
                .set(TRUSTED_KEYS, options.trustedKeys())
                .set(PRELOAD, options.accounts())
                .set(RESOLVER, options.resolver())
                .set(ACCOUNT_URL, options.accountUrl())
                .set(ASKS_SERVERS, options.asksServers())
                .set(DEFAULT_SENTINEL, options.defaultSentinel())
                .set(RESOLVER_TLS, options.resolverTls())
                .set(PINNED_ACCOUNTS, options.pinnedAccounts())
                .set(RESOLVER_LIMITS, options.resolverLimits());
    }

    /** Prepares {@code source} to be laid over {@code base}: an empty value replaces nothing, and operators and keys replace each other. */
    static void complete(OptionValues source, OptionValues base) {
        for (Option<?> option :
                List.<Option<?>>of(OPERATORS, TRUSTED_KEYS, PRELOAD, PINNED_ACCOUNTS, DEFAULT_SENTINEL)) {
            if (Objects.equals(source.get(option), option.defaultValue())) {
                source.unset(option);
            }
        }
        if (source.has(OPERATORS) || source.has(TRUSTED_KEYS)) {
            source.set(OPERATORS, source.get(OPERATORS)).set(TRUSTED_KEYS, source.get(TRUSTED_KEYS));
        }
        boolean hasResolver = source.has(RESOLVER)
                || base.get(RESOLVER) != null
                || base.get(ACCOUNT_URL) != null
                || base.get(ASKS_SERVERS);
        if (!hasResolver && !source.has(PRELOAD) && base.get(PRELOAD).isEmpty()) {
            source.set(ACCOUNT_URL, accountServer(source.get(OPERATORS)));
        }
    }

    /** The account server URL of the only operator, used in place of a resolver. The JWT is verified at startup. */
    private static @Nullable URI accountServer(List<String> operators) {
        String[] parts = operators.size() == 1 ? operators.get(0).split("\\.", -1) : new String[0];
        if (parts.length < 2) {
            return null;
        }
        try {
            String claims = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
            Matcher url = Pattern.compile(ACCOUNT_SERVER).matcher(claims);
            return url.find() ? URI.create(url.group(1) + "/accounts/") : null;
        } catch (IllegalArgumentException e) {
            return null; // startup reports the invalid JWT or the missing accounts
        }
    }

    private static void resolver(ConfigEntry entry) {
        if (!entry.values().has(RESOLVER)) {
            List.<Option<?>>of(RESOLVER, RESOLVER_LIMITS, ACCOUNT_URL, ASKS_SERVERS)
                    .forEach(entry.values()::reset);
        }
        entry.values().setAll(ResolverKeys.read(entry));
    }

    /** Adds one value or a list of them to those that an alias of the key has given. */
    private static List<String> added(
            ConfigEntry entry, Collection<String> before, Function<ConfigEntry, String> parser) {
        List<String> all = new ArrayList<>(before);
        for (ConfigValue element : Objects.requireNonNullElse(entry.value().arrayOrNull(), List.of(entry.value()))) {
            all.add(parser.apply(entry.at(element)));
        }
        return all;
    }

    private static List<String> operators(ConfigEntry entry) {
        return added(entry, entry.values().get(OPERATORS), OperatorKeys::token);
    }

    /** Reads a JWT that is given inline or as a file path. */
    private static String token(ConfigEntry entry) {
        String text = entry.string();
        if (text.startsWith(TOKEN_PREFIX)) {
            return text;
        }
        try {
            return new String(entry.context().files().read(text), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(TOKEN_PREFIX))
                    .findFirst()
                    .orElseThrow(() -> new ConfigException("the file " + text + " holds none"));
        } catch (ConfigException e) {
            throw entry.error("error parsing operator JWT: " + e.getMessage());
        }
    }

    private static List<String> trustedKeys(ConfigEntry entry) {
        String problem = " required to be a valid public operator nkey";
        return added(
                entry,
                entry.values().get(TRUSTED_KEYS),
                key -> NkeyText.require(key.value(), NkeyText.OPERATOR, "trust key ", problem));
    }

    private static Set<String> pinnedAccounts(ConfigEntry entry) {
        return Set.copyOf(added(entry, entry.values().get(PINNED_ACCOUNTS), key -> {
            key.expect(key.value().stringOrNull(), "error parsing {name}: it cannot be {type}");
            return NkeyText.require(
                    key.value(), NkeyText.ACCOUNT, "pinned account key ", " is not a valid public account nkey");
        }));
    }

    private static Map<String, String> preload(ConfigEntry entry) {
        Map<String, String> accounts = new LinkedHashMap<>(entry.values().get(PRELOAD));
        entry.map("preload should be a map of account_public_key:account_jwt").forEach((account, token) -> {
            NkeyText.refusePostQuantum(account, token);
            if (!NkeyText.isPublic(account, NkeyText.ACCOUNT)) {
                throw token.error(
                        "invalid account JWT: " + GoFormat.quote(account) + " is not the public key of an account");
            }
            accounts.put(account, token.string());
        });
        return accounts;
    }
}
