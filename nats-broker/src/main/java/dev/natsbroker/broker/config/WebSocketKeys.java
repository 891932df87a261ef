package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionRange;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.PropertyForm;
import dev.natsbroker.broker.config.value.ConfigScalars;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The options of the {@code websocket} block. */
public final class WebSocketKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final OptionBlock BLOCK = TOP.block("websocket", "ws")
            .label("Websocket")
            .expecting("Expected websocket to be a map, got {type}")
            .replacing();
    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]+");
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7e\\x80-\\xff]*");

    public static final Option<String> HOST = ListenerKeys.host(BLOCK, ListenerKeys.HOST);
    public static final Option<Integer> PORT = ListenerKeys.port(BLOCK, HOST, "WebSocket port");
    public static final Option<@Nullable String> ADVERTISE =
            BLOCK.text("advertise").doc("`host[:port]` that the cluster advertises to clients");
    public static final Option<@Nullable TlsOptions> TLS = BLOCK.optional(ListenerKeys.TLS_FOR_CLIENTS, "tls")
            .reloadsSilently()
            .doc("a [`tls` block](#tls); required unless `no_tls` is set. The handshake always comes first");
    public static final Option<Boolean> NO_TLS = BLOCK.flag("no_tls").doc("whether to allow the port without `tls`");
    public static final Option<Boolean> SAME_ORIGIN =
            BLOCK.flag("same_origin").doc("whether the origin must match the scheme, host and port of the request");
    public static final Option<List<String>> ALLOWED_ORIGINS = BLOCK.option(
                    OptionType.STRINGS.inFile(
                            entry -> ConfigScalars.strings("allowed origins", entry.value(), entry.problems())),
                    List.of(),
                    "allowed_origins",
                    "allowed_origin",
                    "allow_origins",
                    "allow_origin",
                    "origins",
                    "origin")
            .doc("allowed origins, as `scheme://host[:port]`", "all");
    public static final Option<Boolean> COMPRESSION = BLOCK.flag("compression", "compress")
            .doc("whether to compress messages for clients that offer it (permessage-deflate)");
    public static final Option<Duration> HANDSHAKE_TIMEOUT = BLOCK.option(
                    OptionType.DURATION.inFile(WebSocketKeys::handshakeTimeout),
                    Duration.ofSeconds(2),
                    "handshake_timeout")
            .range(OptionRange.notNegative("websocket handshake_timeout is negative: use a positive duration"))
            .doc("timeout of the TLS and HTTP handshake; 0 for none");
    public static final Option<@Nullable Duration> PING_INTERVAL = BLOCK.optional(OptionType.DURATION, "ping_interval")
            .zeroIsDefault()
            .doc("interval between the server's PINGs", "as for other clients");
    public static final Option<Map<String, String>> HEADERS = BLOCK.option(
                    OptionType.of(Map.class, PropertyForm.PLAIN, WebSocketKeys::headers),
                    Map.<String, String>of(),
                    "headers")
            .range(WebSocketKeys::problemOfHeaders)
            .doc("map of headers to add to the HTTP response");
    public static final Option<@Nullable String> USER_COOKIE = cookie("user_cookie", "user name");
    public static final Option<@Nullable String> PASSWORD_COOKIE = cookie("pass_cookie", "password");
    public static final Option<@Nullable String> TOKEN_COOKIE = cookie("token_cookie", "token");
    public static final Option<@Nullable String> JWT_COOKIE = cookie("jwt_cookie", "user JWT in operator mode");
    static final PortLoginKeys LOGIN = new PortLoginKeys(BLOCK, "websocket");

    private WebSocketKeys() {}

    private static Option<@Nullable String> cookie(String key, String content) {
        return BLOCK.text(key)
                .fixedSecret(BLOCK.fieldName("cookies"))
                .doc("cookie that supplies the " + content + " if CONNECT has none");
    }

    private static Duration handshakeTimeout(ConfigEntry entry) {
        if (entry.value().integerOrNull() == null && entry.value().stringOrNull() == null) {
            throw entry.unexpected("error parsing handshake timeout: it cannot be {type}");
        }
        return entry.timeout();
    }

    private static Map<String, String> headers(ConfigEntry entry) {
        Map<String, String> headers = new LinkedHashMap<>();
        entry.map("error parsing headers: it cannot be {type}").forEach((name, text) -> {
            String problem = "error parsing header key " + name + ": it cannot be {type}";
            headers.put(name, entry.at(text).expect(text.stringOrNull(), problem));
        });
        return headers;
    }

    private static @Nullable String problemOfHeaders(String option, Map<String, String> headers) {
        for (String name : headers.keySet()) {
            if (!HEADER_NAME.matcher(name).matches()) {
                return "websocket header \"" + name
                        + "\" is not a valid HTTP header name: use letters, digits and hyphens";
            }
            if (!HEADER_VALUE.matcher(headers.get(name)).matches()) {
                return "the value of websocket header \"" + name + "\" has characters that HTTP does not allow";
            }
        }
        return null;
    }
}
