package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The keys of an import. */
final class ImportKeys {

    private static final OptionBlock BLOCK = new OptionBlock()
            .expecting("Import Items should be a map with type entry, got {type}")
            .failingFast();
    private static final OptionType<ImportOptions> SOURCE = OptionType.custom(Object.class, ImportKeys::source);

    private static final Option<@Nullable ImportOptions> STREAM =
            BLOCK.optional(SOURCE, "stream").doc("`{ account, subject }` of an exported stream, or of a subset of it");
    private static final Option<@Nullable ImportOptions> SERVICE =
            BLOCK.optional(SOURCE, "service").doc("the same for a service, instead");
    private static final Option<@Nullable String> TO = BLOCK.text("to")
            .doc(
                    "the local subject, with the same wildcards; `$1` or `{{wildcard(1)}}` is the exporter's first wildcard",
                    "the same subject");
    private static final Option<@Nullable String> PREFIX =
            BLOCK.text("prefix").doc("prefix for the subjects of a stream");
    private static final Option<Boolean> SHARE =
            BLOCK.flag("share").doc("whether to also share the requester's name, address and user with the service");
    private static final Option<Boolean> ALLOW_TRACE = BLOCK.flag("allow_trace")
            .doc("whether [traces](../tracing.md) of the stream's messages continue in this account");

    private ImportKeys() {}

    static List<ImportOptions> readAll(ConfigEntry list) {
        Map<String, ImportOptions> services = new HashMap<>();
        return list.each(list.array("Imports should be an array, got {value}"), entry -> {
            ImportOptions read = read(entry);
            if (read != null && read.kind() == SharedKind.SERVICE) {
                requireNew(entry, read, services.putIfAbsent(read.account() + ' ' + read.localSubject(), read));
            }
            return read;
        });
    }

    private static void requireNew(ConfigEntry entry, ImportOptions read, @Nullable ImportOptions before) {
        if (before != null) {
            throw entry.error("Duplicate service import subject " + GoFormat.quote(read.localSubject())
                    + ", previously used in import for account " + GoFormat.quote(before.account()) + ", subject "
                    + GoFormat.quote(before.subject()));
        }
    }

    private static @Nullable ImportOptions read(ConfigEntry entry) {
        OptionValues fields = BLOCK.read(entry);
        boolean isStream = fields.has(STREAM);
        ImportOptions source = fields.get(isStream ? STREAM : SERVICE);
        if (source == null) {
            entry.problems().note(entry.value(), "an import without \"stream\" or \"service\" has no effect");
            return null;
        }
        if (!isStream && fields.get(PREFIX) != null) {
            entry.problems().note(entry.value(), "\"prefix\" has no effect: a service gets another subject by \"to\"");
            fields.unset(PREFIX);
        }
        ConfigValue to = BLOCK.written(entry, TO);
        if (to != null && fields.get(TO) != null && fields.get(PREFIX) != null) {
            throw to.error("Stream import can not have a 'prefix' and a 'to' property");
        }
        ConfigValue trace = BLOCK.written(entry, ALLOW_TRACE);
        if (trace != null && !isStream) {
            throw trace.error("Detected allow_trace directive on a non-stream");
        }
        return new ImportOptions(
                source.kind(),
                source.account(),
                source.subject(),
                fields.get(TO),
                fields.get(PREFIX),
                fields.get(SHARE),
                fields.get(ALLOW_TRACE));
    }

    private static ImportOptions source(ConfigEntry entry) {
        Option<?> seen = entry.values().has(STREAM) ? STREAM : SERVICE;
        if (entry.values().has(seen)) {
            throw entry.unexpected("Detected {name} but already saw a " + seen.key());
        }
        boolean isStream = entry.option() == STREAM;
        Map<String, ConfigValue> source = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        source.putAll(entry.map((isStream ? "Stream" : "Service") + " entry should be an account map, got {type}"));
        ConfigValue account = entry.expect(source.get("account"), "Expect an account name and a subject");
        ConfigValue subject = entry.expect(source.get("subject"), "Expect an account name and a subject");
        return isStream
                ? ImportOptions.stream(account.string(), subject.string())
                : ImportOptions.service(account.string(), subject.string());
    }
}
