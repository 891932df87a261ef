package dev.natsbroker.broker.mqtt.session;

/**
 * Derives packet ids from stream sequences, so that every server resends a message with the same id, and none is stored. A message whose id is
 * still in use waits.
 */
enum PacketIds {
    // Prime sizes, so that a subscription to every n-th message uses all ids of its range.
    STORED(1, 49_139),
    SHARED(49_152, 8_191),
    RETAINED(57_344, 8_191);

    private final int first;
    private final int count;

    PacketIds(int first, int count) {
        this.first = first;
        this.count = count;
    }

    int of(long sequence) {
        return first + Math.floorMod(sequence - 1, count);
    }
}
