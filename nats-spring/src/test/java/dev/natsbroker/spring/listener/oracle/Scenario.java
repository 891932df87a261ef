package dev.natsbroker.spring.listener.oracle;

import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A listener, and the script of its messages.
 *
 * @param limitsAttempts whether the listener has {@code maxAttempts}
 * @param messages in the order of the stream
 */
record Scenario(
        int seed,
        boolean isBatch,
        AckMode ackMode,
        DeliveryMode mode,
        DeadLetters deadLetters,
        boolean hasMaxDeliver,
        boolean limitsAttempts,
        Stream stream,
        List<Script> messages) {
    static final int BATCH_SIZE = 4;
    static final int ROUNDS = 3;

    private static final int MESSAGES = 2 * BATCH_SIZE;
    private static final List<Step> RANDOM_STEPS = List.of(Step.values()).subList(0, Step.OUTLAST_STOP.ordinal());

    enum DeadLetters {
        UNSET,
        STORED,
        SKIPPED
    }

    enum Stream {
        LIMITS,
        WORK_QUEUE,
        PARTITIONED
    }

    enum Kind {
        ORDINARY,
        UNREADABLE,
        SCHEDULE,
        MISPLACED
    }

    /** @param steps one for each call with the message; the method returns in later calls */
    record Script(Kind kind, List<Step> steps) {
        static final Script PLAIN = new Script(Kind.ORDINARY, List.of());

        @Override
        public String toString() {
            return kind == Kind.ORDINARY ? steps.toString() : kind.toString();
        }
    }

    /** Each kind of listener twice. Pull and ordered consumers get packs, and push consumers do not. */
    static List<Scenario> all() {
        List<Scenario> all = new ArrayList<>();
        for (boolean isBatch : List.of(false, true, false, true)) {
            for (DeadLetters deadLetters : DeadLetters.values()) {
                all.add(of(all.size(), isBatch, AckMode.AUTO, DeliveryMode.ORDERED, deadLetters, false));
                for (AckMode ackMode : AckMode.values()) {
                    for (DeliveryMode mode : List.of(DeliveryMode.PULL, DeliveryMode.PUSH)) {
                        all.add(of(all.size(), isBatch, ackMode, mode, deadLetters, false));
                        if (ackMode != AckMode.NONE) {
                            all.add(of(all.size(), isBatch, ackMode, mode, deadLetters, true));
                        }
                    }
                }
            }
        }
        return all;
    }

    private static Scenario of(
            int seed, boolean isBatch, AckMode ackMode, DeliveryMode mode, DeadLetters deadLetters, boolean hasMax) {
        Random random = new Random(seed * 1_000_003L);
        boolean isAcknowledged = ackMode != AckMode.NONE && mode != DeliveryMode.ORDERED;
        Stream stream =
                isAcknowledged ? Stream.values()[random.nextInt(mode == DeliveryMode.PULL ? 3 : 2)] : Stream.LIMITS;
        List<Script> messages = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            messages.add(script(random, stream, isBatch));
        }
        return new Scenario(seed, isBatch, ackMode, mode, deadLetters, hasMax, random.nextBoolean(), stream, messages);
    }

    /** Most messages of a batch succeed, or hardly any batch would. */
    private static Script script(Random random, Stream stream, boolean isBatch) {
        int choice = random.nextInt(isBatch ? 28 : 14);
        if (choice == 0) {
            return new Script(Kind.UNREADABLE, List.of());
        }
        if (choice == 1) {
            return new Script(stream == Stream.PARTITIONED ? Kind.MISPLACED : Kind.SCHEDULE, List.of());
        }
        List<Step> steps = new ArrayList<>();
        Step step = RANDOM_STEPS.get(random.nextInt(RANDOM_STEPS.size()));
        for (int call = 0; choice < 12 && call < ROUNDS; call++) {
            steps.add(step);
            step = random.nextBoolean() ? step : RANDOM_STEPS.get(random.nextInt(RANDOM_STEPS.size()));
        }
        return new Script(Kind.ORDINARY, steps);
    }

    boolean isAcknowledged() {
        return ackMode != AckMode.NONE && mode != DeliveryMode.ORDERED;
    }

    @Override
    public String toString() {
        return "seed " + seed + ": " + (isBatch ? "batch " : "single ") + ackMode + " " + mode + " " + stream
                + ", dead letters " + deadLetters + (hasMaxDeliver ? ", max-deliver" : "")
                + (limitsAttempts ? ", max-attempts" : "");
    }
}
