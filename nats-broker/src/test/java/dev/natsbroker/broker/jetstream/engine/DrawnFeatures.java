package dev.natsbroker.broker.jetstream.engine;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * A random combination of features for the stream {@code jobs}, its consumer {@code c}, and the stream {@code dead}. A limit of 0 is none.
 *
 * @param hasSource whether {@code jobs} also takes the messages of a stream {@code far}
 * @param deadMax how many dead letters fit at first
 * @param hasClientLetters whether workers also write dead letters themselves
 */
record DrawnFeatures(
        String retention,
        int maxMsgs,
        int maxPerSubject,
        int maxBytes,
        int maxAgeSeconds,
        boolean discardsNew,
        boolean hasSource,
        boolean ordersByKey,
        int maxAckPending,
        int deadMax,
        boolean hasClientLetters) {
    static final int MAX_DELIVER = 3;
    static final Duration ACK_WAIT = Duration.ofSeconds(1);

    static DrawnFeatures draw(Random random) {
        boolean discardsNew = random.nextInt(4) == 0;
        return new DrawnFeatures(
                List.of("limits", "workqueue", "interest").get(random.nextInt(3)),
                random.nextBoolean() ? 0 : 4 + random.nextInt(20),
                random.nextInt(3) > 0 ? 0 : 1 + random.nextInt(3),
                random.nextInt(4) > 0 ? 0 : 2_000 + random.nextInt(2_000),
                random.nextInt(4) > 0 ? 0 : 2 + random.nextInt(10),
                discardsNew,
                !discardsNew && random.nextInt(3) == 0,
                random.nextBoolean(),
                2 + random.nextInt(12),
                random.nextInt(3) > 0 ? 0 : 2 + random.nextInt(5),
                random.nextInt(4) == 0);
    }

    /** Whether a limit removes messages. */
    boolean evicts() {
        return maxMsgs + maxPerSubject + maxBytes + maxAgeSeconds > 0;
    }

    /** Whether a second consumer reads the jobs, which a redrive must not reach. */
    boolean hasBystander() {
        return !retention.equals("workqueue");
    }

    String jobs(int replicas) {
        return "{'name':'jobs','subjects':['near.*'],'retention':'%s','max_msgs':%d,'max_msgs_per_subject':%d,'max_bytes':%d,"
                        .formatted(retention, maxMsgs, maxPerSubject, maxBytes)
                + "'max_age':%d,'discard':'%s','allow_atomic':true,'num_replicas':%d%s}"
                        .formatted(
                                maxAgeSeconds * 1_000_000_000L,
                                discardsNew ? "new" : "old",
                                replicas,
                                hasSource ? ",'sources':[{'name':'far'}]" : "");
    }

    /** Its duplicate window is shorter than the outages. */
    static String dead(int replicas, int max) {
        return "{'name':'dead','subjects':['dead.>'],'duplicate_window':500000000,'max_msgs':%d,'discard':'new','num_replicas':%d}"
                .formatted(max, replicas);
    }

    String consumer() {
        return "{'stream_name':'jobs','config':{'durable_name':'c','ack_policy':'explicit','ack_wait':%d,'max_deliver':%d,"
                        .formatted(ACK_WAIT.toNanos(), MAX_DELIVER)
                + "'max_ack_pending':%d,'metadata':{'broker.dead_letter':'dead.c'}%s}}"
                        .formatted(
                                maxAckPending,
                                ordersByKey ? ",'max_ack_pending_per_subject':[{'max_ack_pending':1}]" : "");
    }
}
