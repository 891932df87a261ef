package dev.natsbroker.broker.system;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The body of a system request: the server filter, and the parameters of the requested page. */
final class RequestOptions {
    private final Map<String, String> parameters = new HashMap<>();
    private String serverName = "";
    private String cluster = "";
    private String host = "";
    private String domain = "";
    private List<String> tags = List.of();
    private boolean exact;

    private RequestOptions() {}

    /** Whether the server of {@code view} matches the filter. */
    boolean concerns(BrokerView view) {
        BrokerOptions options = view.options();
        String ownDomain = options.jetStream().domain();
        return fits(serverName, view.serverName())
                && fits(host, view.clients().settings().info().host())
                && fits(cluster, Objects.requireNonNullElse(ReportedCluster.of(view), ""))
                && tags.stream()
                        .allMatch(tag -> options.identity().tags().stream().anyMatch(tag.strip()::equalsIgnoreCase))
                && (domain.isEmpty() || domain.equals(ownDomain));
    }

    private boolean fits(String asked, String own) {
        return asked.isEmpty() || (exact ? own.equals(asked) : own.contains(asked));
    }

    /** The parameters of the page. */
    Query query() {
        return Query.of(parameters);
    }

    /** Sets a parameter, overriding the body. */
    void put(String parameter, String value) {
        parameters.put(parameter, value);
    }

    /** Maps the option names of requests to page parameters. */
    static final class Table {
        private final Map<String, Class<?>> types = new LinkedHashMap<>();
        private final Map<String, BiConsumer<RequestOptions, Object>> setters = new HashMap<>();

        /** Starts with the server filter options. */
        Table() {
            option("server_name", String.class, (o, value) -> o.serverName = value);
            option("cluster", String.class, (o, value) -> o.cluster = value);
            option("host", String.class, (o, value) -> o.host = value);
            option("domain", String.class, (o, value) -> o.domain = value);
            option("tags", String[].class, (o, value) -> o.tags = List.of(value));
            option("exact_match", Boolean.class, (o, value) -> o.exact = value);
        }

        private <V> Table option(String name, Class<V> type, BiConsumer<RequestOptions, V> setter) {
            types.put(name, type);
            setters.put(name, (options, value) -> setter.accept(options, type.cast(value)));
            return this;
        }

        /** Options that the page knows by the same names. */
        Table flags(String... names) {
            for (String name : names) {
                flag(name, name, "true");
            }
            return this;
        }

        /** An option that gives a parameter this value. */
        Table flag(String name, String parameter, String value) {
            return option(name, Boolean.class, (o, isSet) -> {
                if (isSet) {
                    o.put(parameter, value);
                }
            });
        }

        Table numbers(String... names) {
            for (String name : names) {
                number(name, name);
            }
            return this;
        }

        Table number(String name, String parameter) {
            return option(name, Long.class, (o, value) -> o.put(parameter, value.toString()));
        }

        /** A number that selects one of {@code values}. */
        Table choice(String name, String... values) {
            return option(name, Long.class, (o, value) -> {
                boolean isKnown = value >= 0 && value < values.length;
                o.put(name, isKnown ? values[value.intValue()] : value.toString());
            });
        }

        Table text(String name, String parameter) {
            return option(name, String.class, (o, value) -> o.put(parameter, value));
        }

        /** A list of names, which the page takes comma-separated. */
        Table names(String name, String parameter) {
            return option(name, String[].class, (o, value) -> o.put(parameter, String.join(",", value)));
        }

        /**
         * Parses a body; an empty one requests the default page from every server.
         *
         * @throws dev.natsbroker.broker.json.GoJsonException with the message for the sender
         */
        RequestOptions read(byte[] body) {
            RequestOptions options = new RequestOptions();
            GoJson.readEach(
                    body,
                    types,
                    (name, value) -> Objects.requireNonNull(setters.get(name)).accept(options, value));
            return options;
        }
    }
}
