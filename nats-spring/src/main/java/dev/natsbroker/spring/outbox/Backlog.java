package dev.natsbroker.spring.outbox;

/**
 * The rows of the outbox, of all instances.
 *
 * @param waiting rows that are not parked, including those behind a parked one
 * @param parked rows that a server has rejected
 * @since 0.4.0
 */
public record Backlog(Rows waiting, Rows parked) {

    Backlog plus(Backlog other) {
        return new Backlog(waiting.plus(other.waiting), parked.plus(other.parked));
    }
}
