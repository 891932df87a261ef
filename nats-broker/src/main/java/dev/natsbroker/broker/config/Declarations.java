package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The options of the server. A class that declares some is named in {@link #PARTS}, and nowhere else needs to be.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Declarations {

    private static final List<OptionBlock> PARTS = List.of(
            ServerKeys.TOP,
            StaplingKeys.TOP,
            LimitKeys.TOP,
            TimingKeys.TOP,
            LogKeys.TOP,
            MonitorKeys.TOP,
            AuthorizationKeys.TOP,
            OperatorKeys.TOP,
            JetStreamKeys.TOP,
            WebSocketKeys.TOP,
            MqttKeys.TOP,
            ConsoleKeys.TOP,
            ClusterKeys.TOP,
            GatewayKeys.TOP,
            LeafNodeKeys.TOP,
            EngineKeys.TOP);

    private Declarations() {}

    /** All options, including those in blocks. */
    public static List<Declaration<?>> all() {
        List<Declaration<?>> all = new ArrayList<>();
        for (OptionBlock part : PARTS) {
            all.addAll(part.declarations());
        }
        return all;
    }

    /** The declaration of a top-level key; null if there is none. */
    public static @Nullable Declaration<?> find(String key) {
        for (OptionBlock part : PARTS) {
            Declaration<?> option = part.find(key);
            if (option != null) {
                return option;
            }
        }
        return null;
    }

    /** The TLS of each port that clients connect to. */
    public static List<Declaration<@Nullable TlsOptions>> tlsOfClientPorts() {
        return ofTypes(List.of(ListenerKeys.TLS_FOR_CLIENTS));
    }

    /** The TLS of each port. */
    public static List<Declaration<@Nullable TlsOptions>> tlsOfPorts() {
        return ofTypes(
                List.of(ListenerKeys.TLS_FOR_CLIENTS, ListenerKeys.TLS_FOR_SERVERS, ListenerKeys.TLS_FOR_LEAF_NODES));
    }

    /** The addresses to bind to whose default is all interfaces. */
    public static List<Option<String>> hosts() {
        return List.of(
                ServerKeys.HOST,
                WebSocketKeys.HOST,
                MqttKeys.HOST,
                ClusterKeys.HOST,
                GatewayKeys.HOST,
                LeafNodeKeys.HOST);
    }

    @SuppressWarnings("unchecked") // by their type
    private static List<Declaration<@Nullable TlsOptions>> ofTypes(List<OptionType<TlsOptions>> types) {
        List<Declaration<@Nullable TlsOptions>> found = new ArrayList<>();
        for (Declaration<?> option : all()) {
            for (OptionType<?> type : types) {
                if (type.parser() == option.type().parser()) {
                    found.add((Declaration<@Nullable TlsOptions>) option);
                }
            }
        }
        return found;
    }

    /** The keys of a {@code tls} block. */
    public static OptionBlock tlsKeys() {
        return TlsKeys.BLOCK;
    }

    /** Lays what a file or the properties set over {@code values}. */
    static void overlay(OptionValues values, OptionValues source) {
        OperatorKeys.complete(source, values);
        List<Declaration<@Nullable TlsOptions>> stapled = tlsOfClientPorts();
        TlsOptions before = firstOf(values, stapled);
        StaplingMode mode = source.has(StaplingKeys.MODE) ? source.get(StaplingKeys.MODE) : before.stapling();
        Duration skew =
                source.has(StaplingKeys.CLOCK_SKEW) ? source.get(StaplingKeys.CLOCK_SKEW) : before.staplingClockSkew();
        values.setAll(source);
        values.unset(StaplingKeys.MODE);
        values.unset(StaplingKeys.CLOCK_SKEW);
        for (Option<@Nullable TlsOptions> port : stapled) {
            TlsOptions tls = values.get(port);
            values.set(
                    port,
                    tls == null
                            ? null
                            : tls.toBuilder()
                                    .stapling(mode)
                                    .staplingClockSkew(skew)
                                    .build());
        }
    }

    private static TlsOptions firstOf(OptionValues values, List<Declaration<@Nullable TlsOptions>> ports) {
        for (Option<@Nullable TlsOptions> port : ports) {
            TlsOptions tls = values.get(port);
            if (tls != null) {
                return tls;
            }
        }
        return TlsOptions.defaults();
    }
}
