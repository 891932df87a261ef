package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * A publish that its stream has acknowledged. This project's server acknowledges many in one reply, in {@linkplain Reply#runs runs}. Such a
 * reply must have the sum of all their tags, so whoever may answer one message cannot acknowledge the others.
 */
record Acknowledged(long number, PublishAck ack) {
    private static final int FIELDS = 3;
    /** No server exceeds it; any subscriber of a subject can reply, and must not exhaust the memory. */
    private static final int MESSAGES_MAX = 1024;

    /**
     * All messages that the acknowledgement of the message with {@code stamp} stands for, that one first.
     *
     * @param tags the tag with which a number was sent
     */
    static List<Acknowledged> by(Stamp stamp, PublishAck ack, Reply reply, LongUnaryOperator tags) {
        List<Acknowledged> alone = List.of(new Acknowledged(stamp.number(), ack));
        List<Long> runs = reply.runs();
        if (!isValid(runs) || runs.get(0) != stamp.numberInRuns() || runs.get(1) != ack.getSeqno()) {
            return alone;
        }
        List<Acknowledged> all = new ArrayList<>((int) Math.min(MESSAGES_MAX, runs.get(2) * runs.size() / FIELDS));
        all.addAll(alone);
        long proof = stamp.tag();
        for (int run = 0; run < runs.size(); run += FIELDS) {
            long first = runs.get(run) & Stamp.MASK;
            long sequence = runs.get(run + 1);
            long count = runs.get(run + 2);
            for (long i = run == 0 ? 1 : 0; i < count; i++) {
                all.add(new Acknowledged(first + i, reply.ackWithSequence(ack, sequence + i)));
                proof += tags.applyAsLong(first + i);
            }
        }
        return proof == reply.proof() ? all : alone;
    }

    private static boolean isValid(List<Long> runs) {
        if (runs.isEmpty() || runs.size() % FIELDS != 0) {
            return false;
        }
        long room = MESSAGES_MAX;
        for (int run = 0; run < runs.size(); run += FIELDS) {
            long sequence = runs.get(run + 1);
            long count = runs.get(run + 2);
            if (count < 1 || count > room || sequence < 1 || sequence > Long.MAX_VALUE - count) {
                return false;
            }
            room -= count;
        }
        return true;
    }
}
