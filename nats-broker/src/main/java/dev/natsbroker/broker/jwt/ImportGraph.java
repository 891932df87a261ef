package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.runtime.PersistentMap;
import java.util.Set;

/**
 * Finds the accounts whose JWTs name another account in an import, whether or not that one exists and allows it. Immutable.
 *
 * @param importers by exporter; the inner maps serve as sets
 */
record ImportGraph(PersistentMap<PersistentMap<Boolean>> importers) {
    static final ImportGraph EMPTY = new ImportGraph(PersistentMap.empty());

    /** In the order of their keys. */
    Set<String> importersOf(String exporter) {
        return importers.getOrDefault(exporter, PersistentMap.empty()).keySet();
    }

    ImportGraph with(SignedAccount importer) {
        PersistentMap<PersistentMap<Boolean>> next = importers;
        for (String exporter : importer.exporters()) {
            next = next.with(
                    exporter, next.getOrDefault(exporter, PersistentMap.empty()).with(importer.key(), true));
        }
        return new ImportGraph(next);
    }

    ImportGraph without(SignedAccount importer) {
        PersistentMap<PersistentMap<Boolean>> next = importers;
        for (String exporter : importer.exporters()) {
            PersistentMap<Boolean> left =
                    next.getOrDefault(exporter, PersistentMap.empty()).without(importer.key());
            next = left.isEmpty() ? next.without(exporter) : next.with(exporter, left);
        }
        return new ImportGraph(next);
    }
}
