package dev.natsbroker.broker.jetstream.consumer;

/**
 * How many messages in a row a pull request gets while others wait. Ordinarily it is one. If all ask for packs, each gets its share of the round's
 * messages at once: as many as it would get one by one. Owned by the lane.
 */
final class Turns {
    private long share = 1;
    private int turnsLeft;
    private long served;

    /** Divides {@code messages} among as many turns as there are {@code requests}. Later turns have one message. */
    void divide(long messages, int requests) {
        share = Math.max(1, messages / requests);
        turnsLeft = requests;
    }

    /** Counts messages of the current turn; returns whether they were the last. */
    boolean count(int messages) {
        served += messages;
        return left() <= 0;
    }

    /** The rest of the current turn. */
    long left() {
        return (turnsLeft > 0 ? share : 1) - served;
    }

    /** Ends the current turn. */
    void end() {
        served = 0;
        turnsLeft = Math.max(0, turnsLeft - 1);
    }

    /** Ends all turns of the round. */
    void clear() {
        served = 0;
        turnsLeft = 0;
    }
}
