package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.OptionProperties.problem;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Maps the properties of operator mode, trusted proxies and OCSP stapling that differ from their keys. */
final class TrustMapping {

    private static final Pattern RESOLVER_TYPE = Pattern.compile("(?i)mem|memory|full|cache|(url\\(.*\\))");
    private static final List<String> STAPLING_MODES = List.of("never", "auto", "must", "always");

    private TrustMapping() {}

    /** @param values must have the TLS of the ports */
    static void addTo(OptionValues values, OptionProperties properties) {
        read("resolver", properties, values, block -> resolver((Map<?, ?>) block));
        read("resolver_preload", properties, values, accounts -> preload((Map<?, ?>) accounts));
        read("proxies", properties, values, proxies -> proxies((List<?>) proxies));
        Object mode = properties.get("ocsp.mode");
        Object skew = properties.get("ocsp.allowed-clockskew");
        if (mode != null || skew != null) {
            Map<String, Object> block = Map.of(
                    "mode",
                    staplingMode(Objects.toString(mode, "auto"), values),
                    "allowed_clockskew",
                    Objects.requireNonNullElse(skew, ""));
            OptionProperties.parse("ocsp", Objects.requireNonNull(Declarations.find("ocsp")), block, values);
        }
    }

    private static void read(
            String key, OptionProperties properties, OptionValues values, UnaryOperator<Object> asKey) {
        Declaration<?> option = Objects.requireNonNull(Declarations.find(key));
        String name = Objects.requireNonNull(option.property());
        Object value = properties.get(name, option);
        if (value != null) {
            OptionProperties.parse(name, option, asKey.apply(value), values);
        }
    }

    private static Object resolver(Map<?, ?> block) {
        String type = Objects.toString(block.get("type"), "").strip();
        Matcher kind = RESOLVER_TYPE.matcher(type);
        if (!kind.matches()) {
            throw problem(
                    "resolver.type is missing or unknown: use memory, full, cache, or URL(https://host/jwt/v1/accounts/)");
        }
        if (kind.group(1) != null && block.size() > 1) {
            throw problem(
                    "resolver is of the type URL, which takes no other properties; remove them, or use the type full or cache");
        }
        return kind.group(1) == null ? block : type;
    }

    /** Public keys are upper case, and an environment variable yields them in lower case. */
    private static Object preload(Map<?, ?> accounts) {
        Map<String, Object> byKey = new LinkedHashMap<>();
        accounts.forEach((key, jwt) -> {
            if (jwt.toString().isBlank()) {
                throw problem(
                        "resolver-preload." + key + " is empty; set the JWT of the account, or remove the property");
            }
            byKey.putIfAbsent(key.toString().toUpperCase(Locale.ROOT), jwt);
        });
        return byKey;
    }

    private static Object proxies(List<?> trusted) {
        return Map.of(
                "trusted",
                trusted.stream()
                        .map(proxy -> Map.of("key", ((DeclaredProperty.Proxy) proxy).key()))
                        .toList());
    }

    private static String staplingMode(String written, OptionValues values) {
        String mode = written.strip().toLowerCase(Locale.ROOT);
        if (!STAPLING_MODES.contains(mode)) {
            throw problem("ocsp.mode '" + written + "' is unknown: use " + String.join(", ", STAPLING_MODES));
        }
        List<Declaration<@Nullable TlsOptions>> ports = Declarations.tlsOfClientPorts();
        if (!mode.equals("never") && ports.stream().allMatch(port -> values.get(port) == null)) {
            String names = ports.stream().map(Declaration::property).collect(Collectors.joining(", "));
            throw problem("ocsp is set without " + names.replaceFirst(", ([^,]*)$", " or $1")
                    + "; set one of them, or move ocsp to the file that has them");
        }
        return mode;
    }

    /**
     * Checks the final options, because a block in the file or a custom options bean would silently drop these properties.
     *
     * @throws IllegalArgumentException if the broker would run without the authentication that the properties configure
     */
    static void requireInForce(OptionProperties properties, BrokerOptions options) {
        AuthorizationOptions authorization = options.authorization();
        String advice =
                "; remove the property, or what replaces it. A BrokerOptions bean gets all properties from NatsBrokerOptionsMapper.bind";
        if (properties.has("authorization.auth-callout") && authorization.callout() == null) {
            throw problem(
                    "authorization.auth-callout is set, but the authorization block of the file or a bean has replaced it"
                            + advice);
        }
        if (Boolean.TRUE.equals(properties.get("authorization.proxy-required"))
                && authorization.user() == null
                && authorization.token() == null
                && authorization.callout() == null) {
            throw problem("authorization.proxy-required is for the single user, the token or an auth callout, and there"
                    + " is none; set proxy-required of each user");
        }
        if (!authorization.operator().isEnabled()) {
            requireUnset(properties, " is set, but a bean has replaced it" + advice, "operator", "trusted-keys");
            String problem = " is for operator mode; set operator or trusted-keys, or remove the property";
            requireUnset(
                    properties, problem, "resolver", "resolver-preload", "resolver-tls", "resolver-pinned-accounts");
        }
    }

    private static void requireUnset(OptionProperties properties, String problem, String... names) {
        for (String name : names) {
            if (properties.has(name)) {
                throw problem(name + problem);
            }
        }
    }
}
