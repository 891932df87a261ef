package dev.natsbroker.broker.mqtt.session;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link DeliveryProgress} of messages that arrive in the order of their stream. */
final class OrderedSource implements OutboxEntry.EntrySource {

    private final DeliveryProgress progress;
    private final Consumer<OutboxEntry> onFloor;
    private final Queue<OutboxEntry> open = new ArrayDeque<>(1);

    /** @param onFloor gets each entry once it and all before it are settled */
    OrderedSource(DeliveryProgress progress, Consumer<OutboxEntry> onFloor) {
        this.progress = progress;
        this.onFloor = onFloor;
    }

    /** Adds the next message; {@code publish} is null if the client does not get it. */
    OutboxEntry add(long sequence, String ackSubject, @Nullable OutboundPublish publish) {
        OutboxEntry entry = new OutboxEntry(this, sequence, ackSubject, publish);
        open.add(entry);
        raiseFloor();
        return entry;
    }

    int unsettled() {
        return open.size();
    }

    boolean isSettled() {
        return open.isEmpty();
    }

    @Override
    public void sent(OutboxEntry entry) {
        progress.sent = Math.max(progress.sent, entry.sequence);
    }

    @Override
    public void received(OutboxEntry entry) {
        progress.acknowledged.add(entry.sequence);
    }

    @Override
    public void settled(OutboxEntry entry) {
        if (open.peek() == entry) {
            raiseFloor();
        } else {
            received(entry);
        }
    }

    private void raiseFloor() {
        while (!open.isEmpty() && open.element().publish == null) {
            OutboxEntry first = open.remove();
            progress.raiseFloor(first.sequence);
            onFloor.accept(first);
        }
    }
}
