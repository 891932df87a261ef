package dev.natsbroker.spring.core;

import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.List;

/**
 * An asynchronous publish that its stream has acknowledged.
 *
 * <p>A reply subject that ends with {@link #TOKEN}, the number of its message and its {@linkplain ReplyTags tag} lets this project's server acknowledge many messages in one.
 * The field {@code runs} then has three numbers for each run of consecutive messages with consecutive sequences: the first message's number,
 * its sequence, and their count. Other servers acknowledge each message.
 */
record Acknowledged(long number, PublishAck ack) {
    static final String TOKEN = "$RUN";

    private static final int FIELDS = 3;

    /** No server exceeds it; any subscriber of a subject can reply, and must not exhaust the memory. */
    private static final int MESSAGES_MAX = 1024;

    /** All messages that the acknowledgement of message {@code number} stands for. */
    static List<Acknowledged> by(long number, RunAck ack, ReplyTags tags) {
        List<Long> runs = ack.runs();
        if (!isValid(runs) || runs.get(0) != number || runs.get(1) != ack.getSeqno()) {
            return List.of(new Acknowledged(number, ack));
        }
        List<Acknowledged> all = new ArrayList<>();
        long proof = 0;
        for (int run = 0; run < runs.size(); run += FIELDS) {
            long first = runs.get(run);
            long sequence = runs.get(run + 1);
            long count = runs.get(run + 2);
            for (long i = 0; i < count; i++) {
                all.add(new Acknowledged(first + i, ack.withSequence(sequence + i)));
                proof += tags.of(first + i);
            }
        }
        return proof == ack.proof() ? all : List.of(new Acknowledged(number, ack));
    }

    /** The number in a reply subject, which begins at {@code from}. */
    static long numberIn(String subject, int from) {
        int separator = subject.indexOf(ReplyTags.SEPARATOR, from);
        return Long.parseLong(subject, from, separator < 0 ? subject.length() : separator, 10);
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
