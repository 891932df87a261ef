package dev.natsbroker.broker.jetstream.cluster;

import java.time.Instant;
import java.util.List;

/**
 * The outcome of a stream rescue.
 *
 * @param server the server whose replica continues
 * @param givenUp the servers whose replicas do not count any more
 * @param mayLoseMessages whether acknowledged messages may be lost
 * @param warning the possible loss in human-readable form
 * @param streams all streams of the group, which continue together
 */
public record RescueReport(
        String server, List<String> givenUp, boolean mayLoseMessages, String warning, List<Kept> streams) {

    /**
     * A stream's state on the surviving replica.
     *
     * @param account the name of its account
     * @param name its name
     * @param messages how many it holds
     * @param lastSeq the last sequence that it knows; later ones are lost, and will be reused for new messages
     * @param lastTs the time of that message
     * @param missing how many earlier messages it lacks, which are lost as well
     */
    public record Kept(String account, String name, long messages, long lastSeq, Instant lastTs, long missing) {}
}
