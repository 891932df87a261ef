package dev.natsbroker.broker.config;

import dev.natsbroker.broker.subject.AccountFunctions;
import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;

/**
 * Replaces the {@link AccountFunctions} in the parts of an account, whatever their source. Each copy of an account passes here, so a part
 * without a function stays the same object.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ResolvedSubjects {

    private ResolvedSubjects() {}

    public static MappingOptions inMapping(String account, MappingOptions mapping) {
        AccountFunctions functions = AccountFunctions.of(account);
        List<WeightedDestination> destinations = new ArrayList<>();
        boolean mayHaveOne = AccountFunctions.mayBeIn(mapping.source());
        for (WeightedDestination to : mapping.destinations()) {
            mayHaveOne |= AccountFunctions.mayBeIn(to.destination());
            destinations.add(
                    new WeightedDestination(functions.resolve(to.destination()), to.weightPercent(), to.cluster()));
        }
        return mayHaveOne ? new MappingOptions(functions.resolve(mapping.source()), destinations) : mapping;
    }

    static List<MappingOptions> inMappings(String account, List<MappingOptions> mappings) {
        return mappings.isEmpty()
                ? List.of()
                : mappings.stream().map(each -> inMapping(account, each)).toList();
    }

    static List<ExportOptions> inExports(String account, List<ExportOptions> exports) {
        return exports.isEmpty()
                ? List.of()
                : exports.stream().map(each -> inExport(account, each)).toList();
    }

    private static ExportOptions inExport(String account, ExportOptions export) {
        if (!AccountFunctions.mayBeIn(export.subject())) {
            return export;
        }
        return new ExportOptions(
                export.kind(),
                AccountFunctions.of(account).resolve(export.subject()),
                export.accounts(),
                export.accountTokenPosition(),
                export.response(),
                export.responseThreshold(),
                export.latency(),
                export.allowTrace());
    }

    static List<ImportOptions> inImports(String account, List<ImportOptions> imports) {
        return imports.isEmpty()
                ? List.of()
                : imports.stream().map(each -> inImport(account, each)).toList();
    }

    private static ImportOptions inImport(String account, ImportOptions imported) {
        if (!AccountFunctions.mayBeIn(imported.subject()) && !AccountFunctions.mayBeIn(imported.localSubject())) {
            return imported;
        }
        AccountFunctions functions = AccountFunctions.ofImport(account, imported.account());
        String to = imported.to();
        String prefix = imported.prefix();
        return new ImportOptions(
                imported.kind(),
                imported.account(),
                functions.resolve(imported.subject()),
                to == null ? null : functions.resolve(to),
                prefix == null ? null : functions.resolve(prefix),
                imported.share(),
                imported.allowTrace());
    }
}
