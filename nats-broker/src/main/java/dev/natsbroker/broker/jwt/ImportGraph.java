package dev.natsbroker.broker.jwt;

import java.util.Set;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Finds the accounts whose JWTs name another account in an import, whether or not that one exists and allows it. Immutable.
 *
 * @param importers by exporter
 */
record ImportGraph(TreePMap<String, TreePSet<String>> importers) {
    static final ImportGraph EMPTY = new ImportGraph(TreePMap.empty());

    /** In the order of their keys. */
    Set<String> importersOf(String exporter) {
        return importers.getOrDefault(exporter, TreePSet.empty());
    }

    ImportGraph with(SignedAccount importer) {
        TreePMap<String, TreePSet<String>> next = importers;
        for (String exporter : importer.exporters()) {
            next = next.plus(
                    exporter, next.getOrDefault(exporter, TreePSet.empty()).plus(importer.key()));
        }
        return new ImportGraph(next);
    }

    ImportGraph without(SignedAccount importer) {
        TreePMap<String, TreePSet<String>> next = importers;
        for (String exporter : importer.exporters()) {
            TreePSet<String> left =
                    next.getOrDefault(exporter, TreePSet.empty()).minus(importer.key());
            next = left.isEmpty() ? next.minus(exporter) : next.plus(exporter, left);
        }
        return new ImportGraph(next);
    }
}
