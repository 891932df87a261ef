package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.text.UrlAuthority;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The forms and keys of {@code resolver}. */
final class ResolverKeys {

    private static final OptionBlock BLOCK = new OptionBlock().failingFast().unknownKeys(ResolverKeys::noteUnknown);
    private static final String URL = "(?i)URL\\(\\s*\"?([^\\s\"]*)\"?\\s*\\)";
    private static final Set<String> MEMORY = Set.of("MEM", "MEMORY");
    private static final String NO_RESOLVER =
            "error parsing account resolver, should be MEM or  URL(\"url\") or a map containing dir and type state=[FULL|CACHE])";

    private static final Option<String> KIND = BLOCK.option(OptionType.STRING, "", "type")
            .doc("`memory`, `full` or `cache`; as a property also `URL(https://host/jwt/v1/accounts/)`");
    private static final Option<@Nullable Path> DIRECTORY =
            BLOCK.optional(OptionType.PATH, "dir").doc("directory of a full resolver");
    private static final Option<@Nullable Boolean> ALLOW_DELETE =
            BLOCK.optional(OptionType.BOOLEAN, "allow_delete").doc("whether operators may delete accounts");
    private static final Option<@Nullable Boolean> HARD_DELETE = BLOCK.optional(OptionType.BOOLEAN, "hard_delete")
            .doc("whether the files of deleted accounts are removed instead of renamed");
    private static final Option<Duration> INTERVAL = BLOCK.duration(ResolverOptions.DEFAULT_INTERVAL, "interval")
            .zeroIsDefault()
            .doc("interval between synchronizations with the other servers");
    private static final Option<@Nullable Long> LIMIT =
            BLOCK.optional(OptionType.LONG, "limit").doc("maximum number of accounts", "no limit, and 1000 in a cache");
    private static final Option<Duration> TTL =
            BLOCK.duration(Duration.ZERO, "ttl").doc("time for which an account is cached", "no limit");
    private static final Option<Duration> TIMEOUT = BLOCK.duration(Duration.ZERO, "timeout")
            .doc("timeout of a lookup on other servers", "90 % of the authentication timeout");

    static final OptionType<OptionValues> TYPE =
            OptionType.custom(Map.class, ResolverKeys::read).withFields(BLOCK);

    private ResolverKeys() {}

    /** Returns the options of operator mode that the resolver stands for. */
    static OptionValues read(ConfigEntry entry) {
        if (entry.value().mapOrNull() != null) {
            return ofBlock(entry);
        }
        String text = entry.expect(entry.value().stringOrNull(), NO_RESOLVER).strip();
        Matcher url = Pattern.compile(URL).matcher(text);
        if (url.matches()) {
            return new OptionValues().set(OperatorKeys.ACCOUNT_URL, url(entry, url.group(1)));
        }
        if (!MEMORY.contains(text.toUpperCase(Locale.ROOT))) {
            throw entry.error(NO_RESOLVER);
        }
        return new OptionValues();
    }

    private static URI url(ConfigEntry entry, String text) {
        try {
            URI url = new URI(text);
            if (UrlAuthority.of(url) != null
                    && ("http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            // reported below, like any other invalid HTTP URL
        }
        throw entry.error("a resolver of type URL needs an address such as URL(https://host/jwt/v1/accounts/), not "
                + GoFormat.quote(text));
    }

    private static OptionValues ofBlock(ConfigEntry block) {
        OptionValues fields = BLOCK.read(block);
        String kind = fields.get(KIND).toUpperCase(Locale.ROOT);
        noteMisfits(block, kind);
        OptionValues options = new OptionValues().set(OperatorKeys.RESOLVER, null);
        if (MEMORY.contains(kind)) {
            return options;
        }
        options.set(
                OperatorKeys.RESOLVER_LIMITS,
                new ResolverLimits(
                        Math.max(0, Objects.requireNonNullElse(fields.get(LIMIT), 0L)),
                        fields.get(TTL),
                        fields.get(TIMEOUT)));
        if (kind.equals("CACHE")) {
            return options.set(OperatorKeys.ASKS_SERVERS, true);
        }
        if (!kind.equals("FULL")) {
            throw block.error(NO_RESOLVER);
        }
        Path directory = block.expect(
                fields.get(DIRECTORY), "a resolver needs type: full and dir, the directory for account JWTs");
        return options.set(
                OperatorKeys.RESOLVER,
                new ResolverOptions(
                        directory,
                        Boolean.TRUE.equals(fields.get(ALLOW_DELETE)),
                        Boolean.TRUE.equals(fields.get(HARD_DELETE)),
                        fields.get(INTERVAL)));
    }

    private static void noteUnknown(ConfigEntry entry) {
        entry.problems()
                .note(entry.value(), "unknown field " + GoFormat.quote(entry.key()) + " of the resolver is ignored");
    }

    private static void noteMisfits(ConfigEntry block, String kind) {
        List<Option<?>> misfits = switch (kind) {
            case "FULL" -> List.of(TTL);
            case "CACHE" -> List.of(DIRECTORY, ALLOW_DELETE, HARD_DELETE, INTERVAL);
            default -> List.of(DIRECTORY, ALLOW_DELETE, HARD_DELETE, INTERVAL, LIMIT, TTL, TIMEOUT);
        };
        block.value().map().forEach((key, value) -> {
            Option<?> option = BLOCK.find(key);
            if (option != null && misfits.contains(option)) {
                block.problems().withoutEffect(key, value, "a resolver of type " + kind + " does not use it");
            }
        });
    }
}
