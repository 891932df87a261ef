package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.lane.Lane;

/**
 * Keeps a round of deliveries within the room that its clients' connections have. Each reader is asked once in a round, and the round ends when
 * it has sent as much as the smallest answer, so that the connections see the bytes before they are asked again. Owned by the lane.
 */
final class RoundRoom {
    private final ConsumerContext context;
    private final Runnable onRoom;
    private long round;
    private long bytesLeft;

    /** @param schedule begins a round */
    RoundRoom(ConsumerContext context, Runnable schedule) {
        Lane lane = context.stream.services().lane();
        this.context = context;
        this.onRoom = () -> lane.execute(schedule);
    }

    void begin() {
        round++;
        bytesLeft = Long.MAX_VALUE;
    }

    /** Whether {@code reader} may get messages in this round. If not, another round begins when its client has caught up. */
    boolean admits(Reader reader, byte[] subject) {
        if (reader.askedRound != round) {
            reader.askedRound = round;
            long room = context.host.publisher().room(subject, onRoom);
            reader.isBehind = room <= 0;
            if (room > 0) {
                bytesLeft = Math.min(bytesLeft, room);
            }
        }
        return !reader.isBehind;
    }

    void sent(long bytes) {
        bytesLeft -= bytes;
    }

    boolean isUsedUp() {
        return bytesLeft <= 0;
    }
}
