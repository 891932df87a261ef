package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;

/**
 * Asks another replica for a range of what this one lacks.
 *
 * @param part what the numbers mean
 * @param from the first number
 * @param to the last number
 * @param bytesMax about how large the answer may be; it has one message or consumer at least
 */
public record RepairRequest(RepairPart part, long from, long to, int bytesMax) {
    /** The request for what a page has left. */
    public RepairRequest after(RepairPage page, int nextBytesMax) {
        return new RepairRequest(part, page.end() + 1, to, nextBytesMax);
    }
}
