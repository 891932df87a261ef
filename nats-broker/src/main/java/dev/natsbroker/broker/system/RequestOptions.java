package dev.natsbroker.broker.system;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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

    /**
     * Parses a body; an empty one requests the default page from every server.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException with the message for the sender
     */
    static RequestOptions read(byte[] body, JsonFields<RequestOptions, RequestOptions> fields) {
        return GoJsonReader.read(body, GoJsonReader.Unknown.IGNORE, fields, new RequestOptions());
    }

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
        private final JsonFields.Builder<RequestOptions, RequestOptions> fields;

        /** Starts with the server filter options. */
        Table() {
            fields = JsonFields.<RequestOptions, RequestOptions>of()
                    .optional("server_name", JsonType.TEXT, o -> o.serverName, (o, value) -> o.serverName = value)
                    .optional("cluster", JsonType.TEXT, o -> o.cluster, (o, value) -> o.cluster = value)
                    .optional("host", JsonType.TEXT, o -> o.host, (o, value) -> o.host = value)
                    .optional("domain", JsonType.TEXT, o -> o.domain, (o, value) -> o.domain = value)
                    .optional("tags", JsonType.TEXTS, o -> o.tags, (o, value) -> o.tags = value)
                    .optional("exact_match", JsonType.BOOL, o -> o.exact, (o, value) -> o.exact = value);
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
            fields.optional(name, JsonType.BOOL, o -> false, (o, isSet) -> {
                if (isSet) {
                    o.put(parameter, value);
                }
            });
            return this;
        }

        Table numbers(String... names) {
            for (String name : names) {
                number(name, name);
            }
            return this;
        }

        Table number(String name, String parameter) {
            fields.optional(name, JsonType.INT, o -> 0L, (o, value) -> o.put(parameter, value.toString()));
            return this;
        }

        /** A number that selects one of {@code values}. */
        Table choice(String name, String... values) {
            fields.optional(name, JsonType.INT, o -> 0L, (o, value) -> {
                boolean isKnown = value >= 0 && value < values.length;
                o.put(name, isKnown ? values[value.intValue()] : value.toString());
            });
            return this;
        }

        Table text(String name, String parameter) {
            fields.optional(name, JsonType.TEXT, o -> "", (o, value) -> o.put(parameter, value));
            return this;
        }

        /** A list of names, which the page takes comma-separated. */
        Table names(String name, String parameter) {
            fields.optional(
                    name, JsonType.TEXTS, o -> List.of(), (o, value) -> o.put(parameter, String.join(",", value)));
            return this;
        }

        JsonFields<RequestOptions, RequestOptions> build() {
            return fields.build();
        }
    }
}
