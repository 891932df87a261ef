package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionRange;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.option.PropertyForm;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The keys and types that several listeners have. */
final class ListenerKeys {

    /** An address to bind to, where an empty one means all. */
    static final OptionType<String> HOST = OptionType.STRING.inFile(OptionType.TEXT.parser());

    /** The password of another server, where a file keeps an empty one. */
    static final OptionType<String> PASSWORD =
            OptionType.TEXT.inFile(entry -> entry.problems().login(entry.key(), entry.value()));

    static final OptionType<Integer> PORT = OptionType.INTEGER.inFile(ListenerKeys::port);
    static final OptionType<WriteTimeoutPolicy> WRITE_TIMEOUT =
            OptionType.of(WriteTimeoutPolicy.class, PropertyForm.PLAIN, ListenerKeys::writeTimeout);
    static final OptionType<TlsOptions> TLS_FOR_CLIENTS = OptionType.custom(TlsOptions.class, TlsKeys::forClients);
    static final OptionType<TlsOptions> TLS_FOR_LEAF_NODES = OptionType.custom(TlsOptions.class, TlsKeys::forLeafNodes);
    static final OptionType<TlsOptions> TLS_FOR_SERVERS = OptionType.custom(TlsOptions.class, TlsKeys::forServers);
    static final OptionType<TlsOptions> TLS_FOR_REMOTES = OptionType.custom(TlsOptions.class, TlsKeys::forRemotes);

    private ListenerKeys() {}

    /** Declares {@code host}. */
    static Option<String> host(OptionBlock block, OptionType<String> type) {
        return block.option(type, ListenOptions.DEFAULT_HOST, "host", "net").doc("address to bind to");
    }

    /** Declares {@code port}, and {@code listen} for both the host and the port. */
    static Option<Integer> port(OptionBlock block, Option<String> host, String meaning) {
        Option<Integer> port = block.option(PORT, 0, "port")
                .range(OptionRange.optionalPort())
                .doc(meaning + "; 0 to disable it, or -1 for a random one", "off");
        listen(block, entry -> withHost(entry, host).set(port, portOf(entry, 0)));
        return port;
    }

    /** Declares {@code ping_interval} for the connections to other servers. */
    static Option<@Nullable Duration> pingInterval(OptionBlock block, String byDefault) {
        return block.optional(OptionType.DURATION, "ping_interval")
                .zeroIsDefault()
                .range(ListenerKeys::problemOfInterval)
                .doc("interval between PINGs", byDefault);
    }

    private static @Nullable String problemOfInterval(String name, @Nullable Duration interval) {
        return interval != null && interval.isNegative()
                ? name + " is " + GoFormat.duration(interval) + ": use a positive time, such as \"10s\""
                : null;
    }

    /** Declares {@code ping_max} likewise. */
    static Option<@Nullable Integer> pingMax(OptionBlock block) {
        return block.optional(OptionType.INTEGER, "ping_max")
                .zeroIsDefault()
                .range(ListenerKeys::problemOfCount)
                .doc("unanswered PINGs before a connection is stale", "as for clients");
    }

    private static @Nullable String problemOfCount(String name, @Nullable Integer count) {
        return count != null && count < 0 ? name + " is " + count + ": use a positive number" : null;
    }

    static void listen(OptionBlock block, Consumer<ConfigEntry> setter) {
        block.shorthand(setter, "listen").doc("`host:port` or a port, instead of `host` and `port`");
    }

    /** Sets the host of an address among its values, or resets it if the address names none. */
    static OptionValues withHost(ConfigEntry address, Option<String> host) {
        String named = hostOf(address);
        if (named == null) {
            address.values().reset(host);
        } else {
            address.values().set(host, named);
        }
        return address.values();
    }

    static @Nullable String hostOf(ConfigEntry address) {
        return ConfigScalars.emptyToNull(ConfigScalars.listen(address.value()).host());
    }

    static int portOf(ConfigEntry address, int ifZero) {
        return ConfigScalars.orDefault(ConfigScalars.listen(address.value()).port(), ifZero);
    }

    static int port(ConfigEntry entry) {
        return ConfigScalars.port(entry.value(), entry.longValue());
    }

    /** The name of a server, cluster or gateway. */
    static String name(ConfigEntry entry, String kind) {
        if (entry.string().indexOf(' ') >= 0) {
            throw entry.error(kind + " name cannot contain spaces");
        }
        return entry.string();
    }

    private static WriteTimeoutPolicy writeTimeout(ConfigEntry entry) {
        return switch (entry.string()) {
            case "default" -> WriteTimeoutPolicy.DEFAULT;
            case "close" -> WriteTimeoutPolicy.CLOSE;
            case "retry" -> WriteTimeoutPolicy.RETRY;
            default -> throw entry.error("write_timeout must be 'default', 'close' or 'retry'");
        };
    }

    /** Between servers, this one always behaves like {@code retry}, nats-server's default there. */
    static void ignoreWriteTimeout(ConfigEntry entry) {
        if (writeTimeout(entry) == WriteTimeoutPolicy.CLOSE) {
            entry.withoutEffect(UnsupportedParts.ONE_WRITE_POLICY);
        }
    }

    /** The URLs of other servers. */
    static List<ServerUrl> urls(ConfigEntry list, String kind) {
        return list.each(list.value().array(), element -> url(element, kind));
    }

    static ServerUrl url(ConfigEntry entry, String kind) {
        String text = entry.string();
        try {
            return ServerUrl.parse(text.strip());
        } catch (IllegalArgumentException e) {
            throw entry.error("error parsing " + kind + " url [" + GoFormat.quote(text) + "]: it " + e.getMessage());
        }
    }
}
