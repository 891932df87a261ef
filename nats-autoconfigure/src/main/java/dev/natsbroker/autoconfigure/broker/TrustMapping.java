package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;

/** Maps the properties of operator mode, auth callout, trusted proxies and OCSP stapling. */
final class TrustMapping {
    private static final Pattern RESOLVER_TYPE = Pattern.compile("(?i)mem|memory|full|cache|(url\\(.*\\))");
    private static final List<String> STAPLING_MODES = List.of("never", "auto", "must", "always");

    private final TlsMapping tls;

    TrustMapping(TlsMapping tls) {
        this.tls = tls;
    }

    BrokerOptions addTo(BrokerOptions options, AdditionalProperties properties) {
        properties.accounts().forEach(TrustMapping::checkNkey);
        BrokerOptions read = new ConfText()
                .add("operator", "operator", properties.operator())
                .add("trusted-keys", "trusted_keys", properties.trustedKeys())
                .add("resolver", "resolver", resolver(properties.resolver()))
                .add("resolver-preload", "resolver_preload", preload(properties.resolverPreload()))
                .add("resolver-pinned-accounts", "resolver_pinned_accounts", properties.resolverPinnedAccounts())
                .add("default-sentinel", "default_sentinel", properties.defaultSentinel())
                .add("proxies.trusted", "proxies", proxies(properties.proxies()))
                .add("ocsp.mode", "ocsp", stapling(properties.ocsp(), options))
                .read(withResolverTls(options, properties.resolverTls()));
        CalloutOptions callout = callout(properties.authorization().authCallout());
        return read.toBuilder()
                .authorization(authorization -> authorization.callout(callout))
                .build();
    }

    private BrokerOptions withResolverTls(BrokerOptions options, NatsBrokerProperties.@Nullable Tls properties) {
        if (properties == null) {
            return options;
        }
        OperatorOptions operator = new OperatorOptions(
                List.of(), List.of(), Map.of(), null, null, false, null, tls.map("resolver-tls", properties), Set.of());
        return options.toBuilder()
                .authorization(authorization -> authorization.operator(operator))
                .build();
    }

    private static void checkNkey(String name, AdditionalProperties.Account account) {
        if (NatsBrokerOptionsMapper.textOrNull(account.nkey()) != null) {
            new ConfText()
                    .add(
                            "accounts." + name + ".nkey",
                            "accounts",
                            ConfText.block(name, ConfText.block("nkey", account.nkey())))
                    .read(BrokerOptions.defaults());
        }
    }

    private static @Nullable Object resolver(AdditionalProperties.@Nullable Resolver resolver) {
        if (resolver == null) {
            return null;
        }
        String type = Objects.requireNonNullElse(resolver.type(), "").strip();
        Matcher kind = RESOLVER_TYPE.matcher(type);
        if (!kind.matches()) {
            throw problem(
                    "resolver.type is missing or unknown: use memory, full, cache, or URL(https://host/jwt/v1/accounts/)");
        }
        Map<String, @Nullable Object> block = ConfText.block(
                "dir", resolver.dir(),
                "allow_delete", resolver.allowDelete(),
                "hard_delete", resolver.hardDelete(),
                "interval", resolver.interval(),
                "limit", resolver.limit(),
                "ttl", resolver.ttl(),
                "timeout", resolver.timeout());
        if (kind.group(1) == null) {
            block.put("type", type);
            return block;
        }
        if (block.values().stream().anyMatch(Objects::nonNull)) {
            throw problem(
                    "resolver is of the type URL, which takes no other properties; remove them, or use the type full or cache");
        }
        return type;
    }

    /** Public keys are upper case, and an environment variable yields them in lower case. */
    private static Map<String, String> preload(Map<String, String> accounts) {
        Map<String, String> byKey = new LinkedHashMap<>();
        accounts.forEach((key, jwt) -> {
            if (jwt.isBlank()) {
                throw problem(
                        "resolver-preload." + key + " is empty; set the JWT of the account, or remove the property");
            }
            byKey.putIfAbsent(key.toUpperCase(Locale.ROOT), jwt);
        });
        return byKey;
    }

    private static @Nullable Object proxies(AdditionalProperties.Proxies proxies) {
        return proxies.trusted().isEmpty()
                ? null
                : ConfText.block(
                        "trusted",
                        proxies.trusted().stream()
                                .map(proxy -> ConfText.block("key", proxy.key()))
                                .toList());
    }

    private static @Nullable Object stapling(AdditionalProperties.Ocsp ocsp, BrokerOptions options) {
        String mode = ocsp.mode().strip().toLowerCase(Locale.ROOT);
        if (!STAPLING_MODES.contains(mode)) {
            throw problem("ocsp.mode '" + ocsp.mode() + "' is unknown: use " + String.join(", ", STAPLING_MODES));
        }
        if (mode.equals("never")) {
            return null;
        }
        if (options.tls() == null
                && options.webSocket().tls() == null
                && options.mqtt().tls() == null
                && options.console().tls() == null) {
            throw problem(
                    "ocsp is set without tls, websocket.tls, mqtt.tls or console.tls; set one of them, or move ocsp to the file that has them");
        }
        return ConfText.block("mode", mode);
    }

    private static @Nullable CalloutOptions callout(AdditionalProperties.@Nullable AuthCallout callout) {
        if (callout == null) {
            return null;
        }
        Object block = ConfText.block(
                "issuer", callout.issuer(),
                "account", callout.account(),
                "auth_users", callout.authUsers(),
                "xkey", callout.xkey(),
                "allowed_accounts", callout.allowedAccounts());
        return new ConfText()
                .add("authorization.auth-callout", "authorization", ConfText.block("auth_callout", block))
                .read(BrokerOptions.defaults())
                .authorization()
                .callout();
    }

    /**
     * Checks the final options, because a block in the file or a custom options bean would silently drop these properties.
     *
     * @throws IllegalArgumentException if the broker would run without the authentication that the properties configure
     */
    static void requireInForce(AdditionalProperties properties, BrokerOptions options) {
        AuthorizationOptions authorization = options.authorization();
        String advice =
                "; remove the property, or what replaces it. A BrokerOptions bean gets all properties from NatsBrokerOptionsMapper.bind";
        if (properties.authorization().authCallout() != null && authorization.callout() == null) {
            throw problem(
                    "authorization.auth-callout is set, but the authorization block of the file or a bean has replaced it"
                            + advice);
        }
        if (properties.authorization().proxyRequired()
                && authorization.user() == null
                && authorization.token() == null
                && authorization.callout() == null) {
            throw problem("authorization.proxy-required is for the single user, the token or an auth callout, and there"
                    + " is none; set proxy-required of each user");
        }
        if (authorization.operator().isEnabled()) {
            return;
        }
        if (!properties.operator().isEmpty() || !properties.trustedKeys().isEmpty()) {
            throw problem((properties.operator().isEmpty() ? "trusted-keys" : "operator")
                    + " is set, but a bean has replaced it" + advice);
        }
        ConfText.block(
                        "resolver", properties.resolver(),
                        "resolver-preload", properties.resolverPreload(),
                        "resolver-tls", properties.resolverTls(),
                        "resolver-pinned-accounts", properties.resolverPinnedAccounts())
                .forEach((name, value) -> {
                    if (!ObjectUtils.isEmpty(value)) {
                        throw problem(
                                name + " is for operator mode; set operator or trusted-keys, or remove the property");
                    }
                });
    }

    private static IllegalArgumentException problem(String what) {
        return new IllegalArgumentException(NatsBrokerProperties.PREFIX + "." + what);
    }
}
