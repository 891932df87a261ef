package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.ServiceResponse;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.Keys;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads {@code exports} and {@code imports} of an account. */
final class SharingReader {
    private final Problems problems;

    SharingReader(Problems problems) {
        this.problems = problems;
    }

    List<ExportOptions> exports(ConfigValue block) {
        List<ExportOptions> exports = new ArrayList<>();
        for (ConfigValue element : elements("Exports", block)) {
            problems.guard(() -> {
                ExportOptions read = export(element);
                if (read != null) {
                    exports.add(read);
                }
            });
        }
        return exports;
    }

    List<ImportOptions> imports(ConfigValue block) {
        List<ImportOptions> imports = new ArrayList<>();
        Map<String, ImportOptions> services = new HashMap<>();
        for (ConfigValue element : elements("Imports", block)) {
            problems.guard(() -> {
                ImportOptions read = imported(element);
                if (read != null) {
                    requireNew(read, services, element);
                    imports.add(read);
                }
            });
        }
        return imports;
    }

    private static void requireNew(ImportOptions read, Map<String, ImportOptions> services, ConfigValue element) {
        if (read.kind() != SharedKind.SERVICE) {
            return;
        }
        ImportOptions before = services.putIfAbsent(read.account() + ' ' + read.localSubject(), read);
        if (before != null) {
            throw element.error("Duplicate service import subject " + GoFormat.quote(read.localSubject())
                    + ", previously used in import for account " + GoFormat.quote(before.account()) + ", subject "
                    + GoFormat.quote(before.subject()));
        }
    }

    private static List<ConfigValue> elements(String what, ConfigValue block) {
        List<ConfigValue> elements = block.arrayOrNull();
        if (elements == null) {
            throw block.error(what + " should be an array, got " + GoFormat.text(block));
        }
        return elements;
    }

    private static Map<String, ConfigValue> fields(String what, ConfigValue element) {
        Map<String, ConfigValue> fields = element.mapOrNull();
        if (fields == null) {
            throw element.error(what + " Items should be a map with type entry, got " + element.typeName());
        }
        return fields;
    }

    private @Nullable ExportOptions export(ConfigValue element) {
        ExportDraft draft = new ExportDraft();
        fields("Export", element).forEach((key, value) -> exportField(draft, key, value));
        SharedKind kind = draft.kind;
        if (kind == null) {
            problems.note(element, "an export without \"stream\" or \"service\" has no effect");
            return null;
        }
        if (kind == SharedKind.STREAM) {
            forServicesOnly("response", draft.responseValue);
            forServicesOnly("latency", draft.latencyValue);
            forServicesOnly("allow_trace", draft.traceValue);
        }
        return new ExportOptions(
                kind,
                draft.subject,
                draft.accounts,
                draft.tokenPosition,
                draft.response,
                draft.threshold,
                draft.latency,
                draft.allowTrace);
    }

    private static void forServicesOnly(String directive, @Nullable ConfigValue value) {
        if (value != null) {
            throw value.error("Detected " + directive + " directive on non-service");
        }
    }

    private void exportField(ExportDraft draft, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "stream" -> draft.shares(SharedKind.STREAM, value);
            case "service" -> draft.shares(SharedKind.SERVICE, value);
            case "accounts" ->
                draft.accounts = value.array().stream().map(ConfigValue::string).toList();
            case "response", "response_type" -> {
                draft.responseValue = value;
                draft.response = response(value);
            }
            case "threshold", "response_threshold", "response_max_time", "response_time" -> {
                draft.responseValue = value;
                draft.threshold = threshold(value);
            }
            case "latency" -> {
                draft.latencyValue = value;
                draft.latency = latency(value);
            }
            case "account_token_position" -> draft.tokenPosition = Keys.toInt(value.integer());
            case "allow_trace" -> {
                draft.traceValue = value;
                draft.allowTrace = value.bool();
            }
            default -> problems.unknownField(key, value);
        }
    }

    private static ServiceResponse response(ConfigValue value) {
        String text = value.string();
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "single", "singleton" -> ServiceResponse.SINGLETON;
            case "stream" -> ServiceResponse.STREAM;
            case "chunk", "chunked" -> ServiceResponse.CHUNKED;
            default -> throw value.error("Unknown response type: " + GoFormat.quote(text));
        };
    }

    private static Duration threshold(ConfigValue value) {
        String text = value.stringOrNull();
        try {
            if (text != null) {
                return GoFormat.parseDuration(text);
            }
        } catch (IllegalArgumentException e) {
            throw value.error(
                    "Expected response threshold to be a parseable time duration, got " + GoFormat.quote(text));
        }
        throw value.error("Expected response threshold to be a parseable time duration, got " + value.typeName());
    }

    private static LatencyOptions latency(ConfigValue value) {
        Map<String, ConfigValue> fields = value.mapOrNull();
        if (fields == null) {
            return new LatencyOptions(100, value.string());
        }
        ConfigValue subject = fields.get("subject");
        if (subject == null) {
            throw value.error("Latency subject required, but missing");
        }
        ConfigValue sampling = fields.get("sampling");
        return new LatencyOptions(sampling == null ? 100 : samplingPercent(sampling), subject.string());
    }

    private static int samplingPercent(ConfigValue value) {
        String text = value.stringOrNull();
        if (text != null && text.trim().equalsIgnoreCase("headers")) {
            return 0;
        }
        long percent = -1;
        if (text == null) {
            percent = value.integer();
        } else {
            String digits = text.trim().replaceFirst("%$", "");
            if (digits.matches("\\d{1,4}")) {
                percent = Long.parseLong(digits);
            }
        }
        if (percent < 1 || percent > 100) {
            throw value.error("bad sampling percentage, should be 1-100");
        }
        return (int) percent;
    }

    private @Nullable ImportOptions imported(ConfigValue element) {
        ImportDraft draft = new ImportDraft();
        fields("Import", element).forEach((key, value) -> importField(draft, key, value));
        SharedKind kind = draft.kind;
        if (kind == null) {
            problems.note(element, "an import without \"stream\" or \"service\" has no effect");
            return null;
        }
        if (kind == SharedKind.SERVICE && draft.prefix != null) {
            problems.note(element, "\"prefix\" has no effect: a service gets another subject by \"to\"");
        }
        if (kind == SharedKind.STREAM && draft.toValue != null && draft.prefix != null) {
            throw draft.toValue.error("Stream import can not have a 'prefix' and a 'to' property");
        }
        if (kind == SharedKind.SERVICE && draft.traceValue != null) {
            throw draft.traceValue.error("Detected allow_trace directive on a non-stream");
        }
        return new ImportOptions(
                kind,
                draft.account,
                draft.subject,
                draft.to,
                kind == SharedKind.STREAM ? draft.prefix : null,
                draft.share,
                draft.allowTrace);
    }

    private void importField(ImportDraft draft, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "stream" -> draft.uses(SharedKind.STREAM, "Stream", value);
            case "service" -> draft.uses(SharedKind.SERVICE, "Service", value);
            case "prefix" -> draft.prefix = value.string();
            case "to" -> {
                draft.toValue = value;
                draft.to = value.string();
            }
            case "share" -> draft.share = value.bool();
            case "allow_trace" -> {
                draft.traceValue = value;
                draft.allowTrace = value.bool();
            }
            default -> problems.unknownField(key, value);
        }
    }

    /** Mutable state of the export being parsed. */
    private static final class ExportDraft {
        private @Nullable SharedKind kind;
        private String subject = "";
        private List<String> accounts = List.of();
        private int tokenPosition;
        private @Nullable ConfigValue responseValue;
        private @Nullable ConfigValue latencyValue;
        private @Nullable ConfigValue traceValue;
        private ServiceResponse response = ServiceResponse.SINGLETON;
        private Duration threshold = ExportOptions.DEFAULT_THRESHOLD;
        private @Nullable LatencyOptions latency;
        private boolean allowTrace;

        void shares(SharedKind next, ConfigValue value) {
            if (kind != null) {
                throw value.error("Detected " + name(next) + " " + GoFormat.quote(value.string())
                        + " but already saw a " + name(kind));
            }
            kind = next;
            subject = value.string();
        }
    }

    /** Mutable state of the import being parsed. */
    private static final class ImportDraft {
        private @Nullable SharedKind kind;
        private String account = "";
        private String subject = "";
        private @Nullable ConfigValue toValue;
        private @Nullable String to;
        private @Nullable String prefix;
        private boolean share;
        private @Nullable ConfigValue traceValue;
        private boolean allowTrace;

        void uses(SharedKind next, String title, ConfigValue value) {
            if (kind != null) {
                throw value.error("Detected " + name(next) + " but already saw a " + name(kind));
            }
            Map<String, ConfigValue> source = value.mapOrNull();
            if (source == null) {
                throw value.error(title + " entry should be an account map, got " + value.typeName());
            }
            ConfigValue accountValue = source.get("account");
            ConfigValue subjectValue = source.get("subject");
            if (accountValue == null || subjectValue == null) {
                throw value.error("Expect an account name and a subject");
            }
            kind = next;
            account = accountValue.string();
            subject = subjectValue.string();
        }
    }

    private static String name(SharedKind kind) {
        return kind == SharedKind.STREAM ? "stream" : "service";
    }
}
