package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;

/**
 * A request to another replica for a range of missing data.
 *
 * @param part what the numbers mean
 * @param from the first number
 * @param to the last number
 * @param bytesMax the approximate size limit of the response, which holds at least one message or consumer
 */
public record RepairRequest(RepairPart part, long from, long to, int bytesMax) {
    /** The request for the rest of the range after a page. */
    public RepairRequest after(RepairPage page) {
        return new RepairRequest(part, page.end() + 1, to, bytesMax);
    }
}
