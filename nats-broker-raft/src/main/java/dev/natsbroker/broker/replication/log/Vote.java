package dev.natsbroker.broker.replication.log;

/**
 * The latest term that a replica has seen.
 *
 * @param candidate the member it voted for in that term; empty if none
 */
public record Vote(long term, String candidate) {

    boolean isAfter(Vote other) {
        return term == other.term ? other.candidate.isEmpty() && !candidate.isEmpty() : term > other.term;
    }
}
