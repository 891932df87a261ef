package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.ResolverLimits;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Keys;
import dev.natsbroker.broker.config.value.NkeyText;
import dev.natsbroker.broker.config.value.Problems;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the top-level keys of operator mode. */
final class OperatorReader {
    /** The prefix of every JWT: the encoded first characters of a JSON object. */
    private static final String TOKEN_PREFIX = "eyJ";

    private static final Pattern URL = Pattern.compile("URL\\(\\s*\"?([^\\s\"]*)\"?\\s*\\)", Pattern.CASE_INSENSITIVE);
    private static final Set<String> MEMORY = Set.of("MEM", "MEMORY");
    private static final Pattern ACCOUNT_SERVER =
            Pattern.compile("\"account_server_url\"\\s*:\\s*\"(https?://[^\"]+?)/?\"");
    private static final String NO_RESOLVER =
            "error parsing account resolver, should be MEM or  URL(\"url\") or a map containing dir and"
                    + " type state=[FULL|CACHE])";

    private final ConfigFiles files;
    private final Problems problems;
    private final List<String> operators = new ArrayList<>();
    private final List<String> trustedKeys = new ArrayList<>();
    private final Map<String, String> accounts = new LinkedHashMap<>();
    private @Nullable ResolverOptions resolver;
    private @Nullable URI accountUrl;
    private ResolverLimits resolverLimits = ResolverLimits.DEFAULTS;
    private boolean hasResolver;
    private boolean asksServers;
    private @Nullable String defaultSentinel;
    private @Nullable TlsOptions resolverTls;
    private final Set<String> pinnedAccounts = new HashSet<>();

    OperatorReader(ConfigFiles files, Problems problems) {
        this.files = files;
        this.problems = problems;
    }

    void addTo(Keys keys) {
        keys.add(
                        (key, value) -> texts(value).forEach(text -> operators.add(token(text))),
                        "operator",
                        "operators",
                        "root",
                        "roots",
                        "root_operator",
                        "root_operators")
                .add(
                        (key, value) -> texts(value).forEach(text -> trustedKeys.add(key(text))),
                        "trusted",
                        "trusted_keys")
                .add((key, value) -> resolver(value), "resolver", "account_resolver", "accounts_resolver")
                .add((key, value) -> preload(value), "resolver_preload")
                .add((key, value) -> resolverTls = new TlsReader(files).readForRemote(value), "resolver_tls")
                .add((key, value) -> texts(value).forEach(this::pin), "resolver_pinned_accounts")
                .add(
                        (key, value) -> defaultSentinel = value.string().isEmpty() ? null : value.string(),
                        "default_sentinel");
    }

    /** Returns the options from the file, with the values of {@code base} for those that the file does not set. */
    OperatorOptions options(OperatorOptions base) {
        boolean keepsTrust = operators.isEmpty() && trustedKeys.isEmpty();
        boolean keepsResolver =
                !hasResolver && (base.resolver() != null || base.accountUrl() != null || base.asksServers());
        Map<String, String> preloaded = accounts.isEmpty() ? base.accounts() : accounts;
        URI url = hasResolver || !preloaded.isEmpty() ? accountUrl : accountServer();
        return new OperatorOptions(
                keepsTrust ? base.operators() : operators,
                keepsTrust ? base.trustedKeys() : trustedKeys,
                preloaded,
                keepsResolver ? base.resolver() : resolver,
                keepsResolver ? base.accountUrl() : url,
                keepsResolver ? base.asksServers() : asksServers,
                defaultSentinel == null ? base.defaultSentinel() : defaultSentinel,
                resolverTls == null ? base.resolverTls() : resolverTls,
                pinnedAccounts.isEmpty() ? base.pinnedAccounts() : pinnedAccounts,
                keepsResolver ? base.resolverLimits() : resolverLimits);
    }

    /** The account server URL of the only operator, used in place of a resolver. The JWT is verified at startup. */
    private @Nullable URI accountServer() {
        String[] parts = operators.size() == 1 ? operators.get(0).split("\\.", -1) : new String[0];
        try {
            Matcher url = ACCOUNT_SERVER.matcher(
                    parts.length < 2
                            ? ""
                            : new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8));
            return url.find() ? URI.create(url.group(1) + "/accounts/") : null;
        } catch (IllegalArgumentException e) {
            return null; // startup reports the invalid JWT or the missing accounts
        }
    }

    private void pin(ConfigValue value) {
        String key = value.stringOrNull();
        if (key == null) {
            throw value.error("error parsing resolver_pinned_accounts: it cannot be " + value.typeName());
        }
        if (!NkeyText.isPublic(key, NkeyText.ACCOUNT)) {
            throw value.error("pinned account key " + GoFormat.quote(key) + " is not a valid public account nkey");
        }
        pinnedAccounts.add(key);
    }

    private static List<ConfigValue> texts(ConfigValue value) {
        List<ConfigValue> list = value.arrayOrNull();
        return list == null ? List.of(value) : list;
    }

    /** Reads a JWT that is given inline or as a file path. */
    private String token(ConfigValue value) {
        String text = value.string();
        if (text.startsWith(TOKEN_PREFIX)) {
            return text;
        }
        try {
            return new String(files.read(text), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(TOKEN_PREFIX))
                    .findFirst()
                    .orElseThrow(() -> new ConfigException("the file " + text + " holds none"));
        } catch (ConfigException e) {
            throw value.error("error parsing operator JWT: " + e.getMessage());
        }
    }

    private static String key(ConfigValue value) {
        String key = value.string();
        if (!NkeyText.isPublic(key, NkeyText.OPERATOR)) {
            throw value.error("trust key " + GoFormat.quote(key) + " required to be a valid public operator nkey");
        }
        return key;
    }

    private void resolver(ConfigValue value) {
        hasResolver = true;
        Map<String, ConfigValue> block = value.mapOrNull();
        if (block != null) {
            resolver = folder(value, block);
            return;
        }
        String text = value.stringOrNull();
        Matcher url = URL.matcher(text == null ? "" : text.strip());
        if (url.matches()) {
            accountUrl = url(value, url.group(1));
            return;
        }
        if (text == null || !MEMORY.contains(text.strip().toUpperCase(Locale.ROOT))) {
            throw value.error(NO_RESOLVER);
        }
    }

    private static URI url(ConfigValue value, String text) {
        try {
            URI url = new URI(text);
            if (url.getHost() != null && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            // reported below, like any other invalid HTTP URL
        }
        throw value.error("a resolver of type URL needs an address such as URL(https://host/jwt/v1/accounts/), not "
                + GoFormat.quote(text));
    }

    private @Nullable ResolverOptions folder(ConfigValue value, Map<String, ConfigValue> block) {
        String type = "";
        String directory = "";
        boolean allowDelete = false;
        boolean hardDelete = false;
        Duration interval = Duration.ZERO;
        long limit = 0;
        Duration ttl = Duration.ZERO;
        Duration timeout = Duration.ZERO;
        for (Map.Entry<String, ConfigValue> field : block.entrySet()) {
            ConfigValue given = field.getValue();
            switch (field.getKey().toLowerCase(Locale.ROOT)) {
                case "type" -> type = given.string().toUpperCase(Locale.ROOT);
                case "dir" -> directory = given.string();
                case "allow_delete" -> allowDelete = given.bool();
                case "hard_delete" -> hardDelete = given.bool();
                case "interval" -> interval = ConfigScalars.duration("interval", given, problems);
                case "limit" -> limit = Math.max(0, given.integer());
                case "ttl" -> ttl = durationOrZero("ttl", given);
                case "timeout" -> timeout = durationOrZero("timeout", given);
                default ->
                    problems.note(
                            given, "unknown field " + GoFormat.quote(field.getKey()) + " of the resolver is ignored");
            }
        }
        noteMisfits(type, block);
        if (MEMORY.contains(type)) {
            return null;
        }
        resolverLimits = new ResolverLimits(limit, ttl, timeout);
        if (type.equals("CACHE")) {
            asksServers = true;
            return null;
        }
        if (!type.equals("FULL")) {
            throw value.error(NO_RESOLVER);
        }
        if (directory.isEmpty()) {
            throw value.error("a resolver needs type: full and dir, the directory for account JWTs");
        }
        return new ResolverOptions(
                Path.of(directory),
                allowDelete,
                hardDelete,
                ConfigScalars.orDefault(interval, ResolverOptions.DEFAULT_INTERVAL));
    }

    private void noteMisfits(String type, Map<String, ConfigValue> block) {
        Set<String> misfits = switch (type) {
            case "FULL" -> Set.of("ttl");
            case "CACHE" -> Set.of("dir", "allow_delete", "hard_delete", "interval");
            default -> Set.of("dir", "allow_delete", "hard_delete", "interval", "limit", "ttl", "timeout");
        };
        block.forEach((key, value) -> {
            if (misfits.contains(key.toLowerCase(Locale.ROOT))) {
                problems.withoutEffect(key, value, "a resolver of type " + type + " does not use it");
            }
        });
    }

    private Duration durationOrZero(String key, ConfigValue value) {
        Duration given = ConfigScalars.duration(key, value, problems);
        return given.isNegative() ? Duration.ZERO : given;
    }

    private void preload(ConfigValue block) {
        Map<String, ConfigValue> entries = block.mapOrNull();
        if (entries == null) {
            throw block.error("preload should be a map of account_public_key:account_jwt");
        }
        entries.forEach((account, token) -> {
            if (!NkeyText.isPublic(account, NkeyText.ACCOUNT)) {
                throw token.error(
                        "invalid account JWT: " + GoFormat.quote(account) + " is not the public key of an account");
            }
            accounts.put(account, token.string());
        });
    }
}
