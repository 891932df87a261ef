package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What an account exports and imports, as {@code /accountz} shows it. */
record AccountSharing(List<Export> exports, List<Import> imports) {
    static final AccountSharing NONE = new AccountSharing(List.of(), List.of());

    /** An export of the account. */
    record Export(
            String subject,
            String type,
            @OmitEmpty boolean tokenReq,
            @OmitEmpty @Nullable String responseType,
            @OmitEmpty @Nullable Latency serviceLatency,
            @OmitEmpty List<String> approvedAccounts,
            @OmitEmpty Map<String, Instant> revokedActivations) {
        static Export of(ExportOptions export, AccountClaims claims) {
            String type = typeOf(export.kind());
            boolean isService = export.kind() == SharedKind.SERVICE;
            return new Export(
                    export.subject(),
                    type,
                    claims.requiresActivation(type, export.subject()),
                    isService ? responseType(export) : null,
                    Latency.of(export.latency()),
                    export.accounts(),
                    claims.revokedActivations(type, export.subject()));
        }

        private static String responseType(ExportOptions export) {
            return switch (export.response()) {
                case SINGLETON -> "Singleton";
                case STREAM -> "Streamed";
                case CHUNKED -> "Chunked";
            };
        }
    }

    /**
     * An import of the account.
     *
     * @param invalid always false: a server does not start with such an import
     */
    record Import(
            String subject,
            String account,
            @OmitEmpty @Nullable String to,
            @OmitEmpty String localSubject,
            String type,
            boolean invalid,
            boolean share,
            boolean tracking,
            @OmitEmpty @Nullable Latency latency) {
        static Import of(ImportOptions imported, Map<String, AccountOptions> accounts) {
            boolean isService = imported.kind() == SharedKind.SERVICE;
            return new Import(
                    imported.subject(),
                    imported.account(),
                    isService ? imported.localSubject() : null,
                    imported.localSubject(),
                    typeOf(imported.kind()),
                    false,
                    imported.share(),
                    false,
                    isService ? latency(imported, accounts.get(imported.account())) : null);
        }

        private static @Nullable Latency latency(ImportOptions imported, @Nullable AccountOptions exporter) {
            return exporter == null
                    ? null
                    : exporter.exports().stream()
                            .filter(export -> export.kind() == SharedKind.SERVICE
                                    && Subjects.covers(export.subject(), imported.subject()))
                            .findFirst()
                            .map(export -> Latency.of(export.latency()))
                            .orElse(null);
        }
    }

    /** The latency tracking of a service: the sampling percentage, and the subject of the results. */
    record Latency(int sampling, String results) {
        static @Nullable Latency of(@Nullable LatencyOptions options) {
            return options == null ? null : new Latency(options.samplingPercent(), options.subject());
        }
    }

    /** The exports and imports of {@code account}, which is among {@code accounts}. */
    static AccountSharing of(
            @Nullable AccountOptions account, Map<String, AccountOptions> accounts, AccountClaims claims) {
        return account == null
                ? NONE
                : new AccountSharing(
                        account.exports().stream()
                                .map(export -> Export.of(export, claims))
                                .toList(),
                        account.imports().stream()
                                .map(imported -> Import.of(imported, accounts))
                                .toList());
    }

    private static String typeOf(SharedKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
