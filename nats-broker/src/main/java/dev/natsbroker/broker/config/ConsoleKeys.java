package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionRange;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.option.PropertyForm;
import dev.natsbroker.broker.config.value.ConfigScalars;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options of the {@code console} block. */
public final class ConsoleKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final OptionBlock BLOCK = TOP.block("console")
            .expecting("Expected console to be a map, got {type}")
            .replacing()
            .readBy(ConsoleKeys::read);
    private static final OptionBlock PROVIDER = new OptionBlock()
            .expecting("Expected oidc to be a map, got {type}")
            .failingFast()
            .assembledBy(ConsoleKeys::provider);

    private static final Option<String> ISSUER = PROVIDER.option(OptionType.STRING, "", "issuer")
            .doc("issuer URL of the provider; `https`, except on localhost");
    private static final Option<String> CLIENT_ID = PROVIDER.option(OptionType.STRING, "", "client_id")
            .doc("ID of a public client, with the redirect URI `oidc.html` next to the page");
    private static final Option<String> SCOPE = PROVIDER.option(
                    OptionType.STRING, ConsoleOptions.Oidc.DEFAULT_SCOPE, "scope")
            .doc("scopes to request, separated by spaces");
    private static final Option<List<String>> ORIGINS = PROVIDER.option(OptionType.STRINGS, List.of(), "origins")
            .doc("origins besides the issuer's that the page may call, such as that of the token endpoint");

    public static final Option<@Nullable String> HOST =
            BLOCK.text("host").fixed("ConsoleHost").doc("address to bind to", "the server's");
    public static final Option<Integer> PORT = BLOCK.option(ListenerKeys.PORT, 0, "port")
            .range(OptionRange.optionalPort())
            .fixed("ConsolePort")
            .doc("port of the console; -1 for a random one", "`8280`");

    static {
        // A port alone keeps the server's host, where other listeners would bind to all addresses.
        ListenerKeys.listen(
                BLOCK,
                entry -> entry.values().set(HOST, ListenerKeys.hostOf(entry)).set(PORT, ListenerKeys.portOf(entry, 0)));
        BLOCK.optional(OptionType.parsed(Boolean.class, OptionType.BOOLEAN.parser()), "enabled")
                .readBy(entry -> enable(entry.values(), entry.bool()))
                .withoutKey()
                .doc("whether to serve the console", "if its port is set");
    }

    public static final Option<@Nullable TlsOptions> TLS = BLOCK.optional(ListenerKeys.TLS_FOR_CLIENTS, "tls")
            .fixed("ConsoleTLSMap", ConsoleKeys::mapsCertificates)
            .reloadText("yes, except `verify_and_map`")
            .doc("a [`tls` block](#tls)", "the server's");
    public static final Option<Boolean> NO_TLS = BLOCK.flag("no_tls")
            .reloads()
            .doc("whether the port is plaintext although the server has TLS, behind a proxy that terminates it");
    public static final Option<List<String>> ALLOWED_ORIGINS = BLOCK.option(
                    OptionType.STRINGS, List.of(), "allowed_origins")
            .reloads()
            .doc("further origins under which browsers open the console, as `scheme://host[:port]`");
    public static final Option<ConsoleOptions.@Nullable Oidc> OIDC = BLOCK.optional(
                    OptionType.of(Map.class, PropertyForm.PLAIN, block -> provider(PROVIDER.read(block)))
                            .withFields(PROVIDER),
                    "oidc")
            .reloads("console oidc")
            .doc(
                    "OpenID Connect provider whose access token the page presents to your [auth callout](../auth-callout.md#openid-connect)");

    private ConsoleKeys() {}

    private static void read(ConfigEntry block) {
        Boolean enabled = block.value().booleanOrNull();
        if (enabled == null) {
            BLOCK.readInto(block);
        } else {
            BLOCK.reset(block.values());
        }
        enable(block.values(), enabled == null || enabled);
    }

    private static void enable(OptionValues values, boolean enabled) {
        values.set(PORT, enabled ? ConfigScalars.orDefault(values.get(PORT), ConsoleOptions.DEFAULT_PORT) : 0);
    }

    private static ConsoleOptions.Oidc provider(OptionValues fields) {
        return new ConsoleOptions.Oidc(
                fields.get(ISSUER), fields.get(CLIENT_ID), fields.get(SCOPE), fields.get(ORIGINS));
    }

    /** The console may inherit its TLS. */
    private static boolean mapsCertificates(OptionValues values) {
        TlsOptions ofWebSocket = values.get(WebSocketKeys.PORT) == 0 ? null : values.get(WebSocketKeys.TLS);
        TlsOptions tls = new ConsoleOptions.Builder(values).build().tlsBeside(values.get(ServerKeys.TLS), ofWebSocket);
        return tls != null && tls.verifyAndMap();
    }
}
