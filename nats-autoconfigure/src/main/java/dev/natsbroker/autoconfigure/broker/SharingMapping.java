package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.SharedKind;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps the exports and imports of accounts. */
final class SharingMapping {
    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);

    private SharingMapping() {}

    static List<ExportOptions> exports(String path, List<SharingProperties.Export> exports) {
        return exports.stream()
                .map(export -> new ExportOptions(
                        kind(path, export.stream(), export.service()),
                        subject(export.stream(), export.service()),
                        export.accounts(),
                        export.accountTokenPosition(),
                        export.responseType(),
                        export.responseThreshold(),
                        latency(export.latency()),
                        export.allowTrace()))
                .toList();
    }

    private static @Nullable LatencyOptions latency(SharingProperties.@Nullable Latency latency) {
        return latency == null ? null : new LatencyOptions(latency.sampling(), latency.subject());
    }

    static List<ImportOptions> imports(String path, List<SharingProperties.Import> imports) {
        return imports.stream()
                .map(imported -> new ImportOptions(
                        kind(path, imported.stream(), imported.service()),
                        imported.account(),
                        subject(imported.stream(), imported.service()),
                        imported.to(),
                        prefix(path, imported),
                        imported.share(),
                        imported.allowTrace()))
                .toList();
    }

    private static @Nullable String prefix(String path, SharingProperties.Import imported) {
        if (imported.service() != null && imported.prefix() != null) {
            LOGGER.warn(
                    "{}.{}: the service {} gets its prefix here, but would not in nats.conf; write the whole subject in to",
                    NatsBrokerProperties.PREFIX,
                    path,
                    imported.service());
        }
        return imported.prefix();
    }

    private static SharedKind kind(String path, @Nullable String stream, @Nullable String service) {
        if ((stream == null) == (service == null)) {
            throw new IllegalArgumentException(
                    NatsBrokerProperties.PREFIX + "." + path + ": each entry needs either a stream or a service");
        }
        return stream == null ? SharedKind.SERVICE : SharedKind.STREAM;
    }

    private static String subject(@Nullable String stream, @Nullable String service) {
        return stream != null ? stream : String.valueOf(service);
    }
}
