package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.subject.AccountFunctions;
import dev.natsbroker.broker.subject.InvalidMappingException;
import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Validates the imports of all accounts against the exports that they refer to.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SharingCheck {
    private final Map<String, AccountOptions> accounts;

    /**
     * Creates a check of the given accounts.
     *
     * @param accounts all accounts by name
     */
    public SharingCheck(Map<String, AccountOptions> accounts) {
        this.accounts = accounts;
    }

    void requireValid() {
        accounts.values().forEach(this::exports);
        accounts.values().forEach(this::imports);
    }

    private void exports(AccountOptions account) {
        for (ExportOptions export : account.exports()) {
            for (String name : export.accounts()) {
                if (!accounts.containsKey(name)) {
                    throw missing(name, export.kind(), "export");
                }
            }
            String problem = problemOf(export);
            if (problem != null) {
                throw new ConfigException(problem);
            }
        }
    }

    /** Returns why the export is invalid, or null if it is valid. */
    public @Nullable String problemOf(ExportOptions export) {
        String ofFunction = AccountFunctions.problemOf(export.subject());
        if (ofFunction != null) {
            return "Error adding " + name(export.kind()) + " export " + GoFormat.quote(export.subject()) + ": "
                    + ofFunction;
        }
        LatencyOptions latency = export.latency();
        if (latency != null && export.response() != ServiceResponse.SINGLETON) {
            return "Error adding service latency sampling for "
                    + GoFormat.quote(export.subject()) + " on subject " + GoFormat.quote(latency.subject())
                    + ": bad service response type";
        }
        int position = export.accountTokenPosition();
        String[] tokens = export.subject().split("\\.", -1);
        return position != 0 && (position < 1 || position > tokens.length || !tokens[position - 1].equals("*"))
                ? "Error adding " + name(export.kind()) + " export " + GoFormat.quote(export.subject())
                        + ": account_token_position " + position + " is not the position of a * in the subject"
                : null;
    }

    private void imports(AccountOptions account) {
        Set<String> streams = new HashSet<>();
        for (ImportOptions imported : account.imports()) {
            String problem = problem(account.name(), imported);
            if (problem == null
                    && imported.kind() == SharedKind.STREAM
                    && !streams.add(imported.account() + " " + imported.subject())) {
                problem = "stream import already exists";
            }
            if (problem != null) {
                throw new ConfigException("Error adding " + name(imported.kind()) + " import "
                        + GoFormat.quote(imported.subject()) + ": " + problem);
            }
        }
    }

    /** Returns why the import is invalid, or null if it is valid. */
    public @Nullable String problemOf(String importer, ImportOptions imported) {
        try {
            return problem(importer, imported);
        } catch (ConfigException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private @Nullable String problem(String importer, ImportOptions imported) {
        AccountOptions exporter = accounts.get(imported.account());
        if (exporter == null) {
            throw missing(imported.account(), imported.kind(), "import");
        }
        if (imported.prefix() != null
                && !Subjects.isLiteral(bytes(imported.prefix()), 0, bytes(imported.prefix()).length)) {
            return "stream import prefix can not contain wildcard tokens";
        }
        String ofFunction = AccountFunctions.problemOf(imported.subject() + '.' + imported.localSubject());
        if (ofFunction != null) {
            return ofFunction;
        }
        SubjectPairing pairing;
        try {
            pairing = SubjectPairing.of(imported.subject(), imported.localSubject());
        } catch (InvalidMappingException e) {
            return "failed to create mapping transform for " + name(imported.kind()) + " import subject from "
                    + GoFormat.quote(imported.localSubject()) + " to " + GoFormat.quote(imported.subject()) + ": "
                    + e.reason();
        }
        ExportOptions export = ExportLookup.find(exporter.exports(), imported);
        if (export == null || !allows(export, importer, pairing.fromPattern())) {
            return name(imported.kind()) + " import not authorized";
        }
        return formsCycle(importer, pairing.toPattern(), imported, new HashSet<>()) ? "import forms a cycle" : null;
    }

    private static boolean allows(ExportOptions export, String importer, byte[] subject) {
        if (export.accountTokenPosition() > 0) {
            String[] tokens = new String(subject, StandardCharsets.UTF_8).split("\\.");
            return tokens[export.accountTokenPosition() - 1].equals(importer);
        }
        return export.accounts().isEmpty() || export.accounts().contains(importer);
    }

    /** Whether following the imports of the exporting account leads back to the importer. */
    private boolean formsCycle(String importer, byte[] local, ImportOptions imported, Set<ImportOptions> seen) {
        AccountOptions exporter = accounts.get(imported.account());
        if (exporter == null
                || exporter.imports().isEmpty()
                || imported.account().equals(importer)
                || !seen.add(imported)) {
            return false;
        }
        byte[] subject =
                SubjectPairing.of(imported.subject(), imported.localSubject()).fromPattern();
        for (ImportOptions next : exporter.imports()) {
            SubjectPairing pairing = pairingOf(next);
            if (next.kind() != imported.kind() || pairing == null || !Subjects.collides(pairing.toPattern(), subject)) {
                continue;
            }
            if (next.account().equals(importer) && Subjects.collides(pairing.fromPattern(), local)) {
                return true;
            }
            if (formsCycle(importer, local, next, seen)) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable SubjectPairing pairingOf(ImportOptions imported) {
        try {
            return SubjectPairing.of(imported.subject(), imported.localSubject());
        } catch (InvalidMappingException e) {
            return null; // reported when its own account is validated
        }
    }

    private static ConfigException missing(String account, SharedKind kind, String what) {
        return new ConfigException(GoFormat.quote(account) + " account not defined for " + name(kind) + " " + what);
    }

    private static String name(SharedKind kind) {
        return kind == SharedKind.STREAM ? "stream" : "service";
    }

    private static byte[] bytes(@Nullable String text) {
        return text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
    }
}
