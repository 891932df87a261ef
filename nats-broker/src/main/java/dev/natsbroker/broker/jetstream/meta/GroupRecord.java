package dev.natsbroker.broker.jetstream.meta;

import java.util.Map;
import java.util.Set;

/**
 * A group in the catalog. Its servers never change: a stream that needs others moves to another group.
 *
 * @param id the revision of the catalog that has made it
 * @param founders the names of its servers, with the ids that their stores had then
 * @param firstLeader the server that leads it at first
 */
public record GroupRecord(long id, Map<String, String> founders, String firstLeader) {

    /** The names of its servers. */
    public Set<String> servers() {
        return founders.keySet();
    }
}
