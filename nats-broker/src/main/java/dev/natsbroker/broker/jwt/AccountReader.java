package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.config.ServiceResponse;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.config.WeightedDestination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Converts an account JWT to the options of a configured account. */
final class AccountReader {
    private static final int ALL_PERCENT = 100;

    private AccountReader() {}

    /** The options with all imports, whether or not the exporters allow them. */
    static AccountOptions read(Token account) {
        JsonNode nats = account.nats();
        JsonNode limits = nats.path("limits");
        List<ExportOptions> exports = new ArrayList<>();
        nats.path("exports").forEach(export -> exports.add(export(export)));
        List<ImportOptions> imports = new ArrayList<>();
        nats.path("imports").forEach(imported -> imports.add(imported(imported)));
        BrokerTags tags = BrokerTags.ofAccount(account);
        return new AccountOptions(
                account.subject(),
                List.of(),
                new AccountLimits(
                        TokenLimits.limit(limits.path("conn")),
                        TokenLimits.limit(limits.path("subs")),
                        TokenLimits.limit(limits.path("payload")),
                        TokenLimits.limit(limits.path("leaf")),
                        tags.rate()),
                mappings(nats.path("mappings")),
                null,
                jetStream(limits),
                exports,
                imports,
                tracing(nats.path("trace")),
                tags.verifiedSender());
    }

    private static @Nullable TraceOptions tracing(JsonNode trace) {
        String destination = trace.path("dest").asString("");
        int percent = trace.path("sampling").asInt(0);
        return destination.isEmpty() ? null : new TraceOptions(destination, percent == 0 ? ALL_PERCENT : percent);
    }

    private static @Nullable JetStreamAccountOptions jetStream(JsonNode limits) {
        Map<String, JetStreamAccountOptions> tiers = new TreeMap<>();
        limits.path("tiered_limits").properties().forEach(tier -> {
            JetStreamAccountOptions read = storage(tier.getValue());
            if (read != null) {
                tiers.put(tier.getKey(), read);
            }
        });
        return tiers.isEmpty()
                ? storage(limits)
                : tiers.getOrDefault(JetStreamAccountOptions.TIER, JetStreamAccountOptions.unlimited())
                        .withTiers(tiers);
    }

    private static @Nullable JetStreamAccountOptions storage(JsonNode limits) {
        long memory = limits.path("mem_storage").asLong(0);
        long disk = limits.path("disk_storage").asLong(0);
        return memory == 0 && disk == 0
                ? null
                : JetStreamAccountOptions.builder()
                        .maxMemoryBytes(memory)
                        .maxFileBytes(disk)
                        .maxStreams(unlimitedIfMissing(limits.path("streams")))
                        .maxConsumers(unlimitedIfMissing(limits.path("consumer")))
                        .maxAckPending(unlimitedIfMissing(limits.path("max_ack_pending")))
                        .maxBytesRequired(limits.path("max_bytes_required").asBoolean(false))
                        .memoryMaxStreamBytes(bytesOfStream(limits.path("mem_max_stream_bytes")))
                        .diskMaxStreamBytes(bytesOfStream(limits.path("disk_max_stream_bytes")))
                        .build();
    }

    private static long bytesOfStream(JsonNode number) {
        long value = number.asLong(0);
        return value == 0 ? JetStreamAccountOptions.UNLIMITED : value;
    }

    private static int unlimitedIfMissing(JsonNode number) {
        int value = number.asInt(0);
        return value == 0 ? JetStreamAccountOptions.UNLIMITED : value;
    }

    private static List<MappingOptions> mappings(JsonNode mappings) {
        List<MappingOptions> all = new ArrayList<>();
        mappings.properties().forEach(mapping -> {
            List<WeightedDestination> destinations = new ArrayList<>();
            for (JsonNode to : mapping.getValue()) {
                int weight = to.path("weight").asInt(0);
                String cluster = to.path("cluster").asString("");
                destinations.add(new WeightedDestination(
                        to.path("subject").asString(""),
                        weight == 0 ? ALL_PERCENT : weight,
                        cluster.isEmpty() ? null : cluster));
            }
            all.add(new MappingOptions(mapping.getKey(), destinations));
        });
        return all;
    }

    private static ExportOptions export(JsonNode export) {
        JsonNode latency = export.path("service_latency");
        long threshold = export.path("response_threshold").asLong(0);
        return new ExportOptions(
                kind(export),
                export.path("subject").asString(""),
                List.of(),
                export.path("account_token_position").asInt(0),
                switch (export.path("response_type").asString("").toLowerCase(Locale.ROOT)) {
                    case "stream" -> ServiceResponse.STREAM;
                    case "chunked" -> ServiceResponse.CHUNKED;
                    default -> ServiceResponse.SINGLETON;
                },
                threshold == 0 ? ExportOptions.DEFAULT_THRESHOLD : Duration.ofNanos(threshold),
                latency.isObject()
                        ? new LatencyOptions(
                                latency.path("sampling").asInt(0),
                                latency.path("results").asString(""))
                        : null,
                export.path("allow_trace").asBoolean(false));
    }

    /**
     * An import names its subject as the first publisher knows it, unless {@code local_subject} is given: then it is the subject of the account
     * that exports.
     */
    static ImportOptions imported(JsonNode imported) {
        SharedKind kind = kind(imported);
        String account = imported.path("account").asString("");
        String subject = imported.path("subject").asString("");
        String local = imported.path("local_subject").asString("");
        String other = imported.path("to").asString("");
        boolean share = imported.path("share").asBoolean(false);
        boolean trace = imported.path("allow_trace").asBoolean(false);
        if (!local.isEmpty()) {
            return new ImportOptions(kind, account, subject, local, null, share, trace);
        }
        if (kind == SharedKind.STREAM) {
            return new ImportOptions(kind, account, subject, null, other.isEmpty() ? null : other, share, trace);
        }
        return new ImportOptions(kind, account, other.isEmpty() ? subject : other, subject, null, share, trace);
    }

    static SharedKind kind(JsonNode shared) {
        return kindNamed(shared.path("type").asString(""));
    }

    static SharedKind kindNamed(String type) {
        return type.equalsIgnoreCase("service") ? SharedKind.SERVICE : SharedKind.STREAM;
    }
}
