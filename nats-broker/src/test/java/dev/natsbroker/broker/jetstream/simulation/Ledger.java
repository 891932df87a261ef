package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.Deadline;
import dev.natsbroker.broker.jetstream.engine.DeliveryCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;

/** One stream of a simulation: what the client does with it, what it was told, and what has to be there because of that. */
final class Ledger {

    /** What the stream keeps. */
    enum Kind {
        /** Everything, some of it in atomic batches; purged up to sequences. */
        LOG("'allow_atomic':true"),
        /** The last message, which a publisher has to know. */
        REGISTER("'max_msgs_per_subject':1"),
        /** What was not acknowledged. */
        QUEUE("'retention':'workqueue'");

        private final String settings;

        Kind(String settings) {
            this.settings = settings;
        }
    }

    private static final int BATCH = 3;
    private static final Duration ACK_WAIT = Duration.ofSeconds(1);

    final Kind kind;

    private final World world;
    private final SimulatedClient client;
    private final List<String> sent = new ArrayList<>();
    /** Every message that was acknowledged or shown. */
    private final TreeMap<Long, String> known = new TreeMap<>();

    private final Map<String, Long> sequences = new HashMap<>();
    private final DeliveryCheck deliveries;
    /** How often each message has come that the client has left unacknowledged after the faults. */
    private final Map<Long, Integer> leftPending = new HashMap<>();
    /** Those that the client has acknowledged, whether or not that has arrived. */
    private final Set<Long> handled = new HashSet<>();

    private final Set<Long> confirmed = new HashSet<>();
    /** Those that were confirmed before anything could remove them. */
    private final Set<Long> confirmedInTime = new HashSet<>();

    /** What a change would remove that a failed read has interrupted. The recovery may complete it, and nobody counts these as missed. */
    private final Set<Long> uncounted = new HashSet<>();

    private boolean hasStoreFailed;

    private final List<SimulatedServer> unansweredGets = new ArrayList<>();
    private int followerAnswers;
    private long purgeAsked;
    private long purgeDone;
    private int batches;
    private boolean hasStoredAfterFaults;

    /** @param faults see {@link DeliveryCheck} */
    Ledger(World world, SimulatedClient client, Kind kind, LongSupplier faults) {
        this.world = world;
        this.client = client;
        this.kind = kind;
        this.deliveries = new DeliveryCheck(ACK_WAIT, world::nanoTime, faults);
    }

    /** The duplicate window is longer than any clock is wrong. */
    String config(int replicas) {
        String compression = world.compressing.isEmpty() ? "" : "'compression':'s2',";
        return "{'name':'%s','num_replicas':%d,'allow_direct':true,'duplicate_window':%d,%s%s}"
                .formatted(kind, replicas, Duration.ofDays(10).toNanos(), compression, kind.settings);
    }

    void create(int replicas) {
        client.insist("STREAM.CREATE." + kind, config(replicas), any -> true);
        String consumer = "{'stream_name':'" + kind
                + "','config':{'durable_name':'c','ack_policy':'explicit','ack_wait':" + ACK_WAIT.toNanos() + "}}";
        client.insist("CONSUMER.CREATE." + kind + ".c", consumer, any -> true);
        if (kind != Kind.QUEUE) {
            String idle =
                    "{'stream_name':'%s','config':{'durable_name':'idle','ack_policy':'explicit','filter_subject':'%s'}}"
                            .formatted(kind, kind == Kind.LOG ? "" : kind);
            client.insist("CONSUMER.CREATE." + kind + ".idle", idle, any -> true);
        }
    }

    int acknowledged() {
        return known.size();
    }

    void act() {
        int choice = world.random.nextInt(20);
        if (choice < 4) {
            pull(3, any -> true);
        } else if (choice < 6) {
            getEverywhere();
        } else if (choice < 8 && kind == Kind.REGISTER) {
            readLatest();
        } else if (choice < 8 && kind == Kind.LOG) {
            publishBatch();
        } else if (choice == 8 && kind == Kind.LOG && last() > 8) {
            purge(last() / 4);
        } else {
            publish(choice == 9 && !sent.isEmpty() ? world.any(sent) : "message-" + sent.size() + ';');
        }
    }

    private long last() {
        return known.isEmpty() ? 0 : known.lastKey();
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            world.faults.add(kind + ": " + otherwise);
            world.tell(kind + ": " + otherwise);
        }
    }

    private void learn(long sequence, String text) {
        if (sequence > 0) {
            require(
                    known.computeIfAbsent(sequence, any -> text).equals(text),
                    "sequence " + sequence + " was given twice");
            require(sequences.computeIfAbsent(text, any -> sequence) == sequence, text + " was stored twice");
        }
    }

    private void publish(String text) {
        sent.add(text);
        long expected = last();
        int faultsBefore = world.faults.size();
        String id = "Nats-Msg-Id: " + text;
        client.ask(
                kind.name(),
                kind == Kind.REGISTER ? List.of(id, "Nats-Expected-Last-Subject-Sequence: " + expected) : List.of(id),
                text,
                answer -> {
                    JsonNode ack = answer.json();
                    if (isInterrupted(ack, faultsBefore) && kind == Kind.REGISTER) {
                        uncounted.add(expected);
                    }
                    if (!ack.has("error") && !answer.headers().startsWith("NATS/1.0 503")) {
                        learn(ack.path("seq").asLong(), text);
                        world.at(world.nanoTime(), this::getEverywhere);
                        require(
                                kind != Kind.REGISTER
                                        || ack.has("duplicate")
                                        || ack.path("seq").asLong() == expected + 1,
                                text + " has overwritten another");
                    }
                });
    }

    private void publishBatch() {
        String batch = "batch-" + batches++;
        for (int i = 1; i <= BATCH; i++) {
            List<String> headers = new ArrayList<>(
                    List.of("Nats-Msg-Id: " + batch + '-' + i, "Nats-Batch-Id: " + batch, "Nats-Batch-Sequence: " + i));
            if (i == BATCH) {
                headers.add("Nats-Batch-Commit: 1");
            }
            client.ask(
                    kind.name(),
                    headers,
                    batch + '-' + i,
                    answer -> learn(answer.json().path("seq").asLong(0), batch + '-' + BATCH));
        }
    }

    private void purge(long below) {
        purgeAsked = Math.max(purgeAsked, below);
        int faultsBefore = world.faults.size();
        client.ask("$JS.API.STREAM.PURGE." + kind, List.of(), "{'seq':" + below + "}", answer -> {
            if (isInterrupted(answer.json(), faultsBefore)) {
                LongStream.range(purgeDone, below).forEach(uncounted::add);
            }
            purgeDone = answer.json().has("error") ? purgeDone : Math.max(purgeDone, below);
        });
    }

    /** Whether this answer is the first to tell that the store has failed. The changes after it are refused before they begin. */
    private boolean isInterrupted(JsonNode answer, int faultsBefore) {
        int code = answer.at("/error/err_code").asInt(0);
        boolean isInDoubt = code == 10008
                && world.faults.stream()
                        .skip(faultsBefore)
                        .anyMatch(fault -> fault.contains(kind + "' accepts no more messages"));
        boolean isFirst = !hasStoreFailed && (code == 10077 || isInDoubt);
        hasStoreFailed = code != 0 && (hasStoreFailed || isFirst);
        return isFirst;
    }

    private void getEverywhere() {
        world.servers.values().stream()
                .filter(server -> server.isAlive() && server.listensTo(SimulatedClient.DIRECT_GET + kind))
                .forEach(this::get);
    }

    /** What is shown counts as acknowledged: if it was not committed, its sequence is given twice, or the audit misses it. */
    private void get(SimulatedServer server) {
        long atLeast = last();
        boolean mayBeOld = mayBeOldAt(server);
        unansweredGets.add(server);
        client.get(server, kind + "." + kind, "", answer -> {
            require(unansweredGets.remove(server), "a direct get was answered twice");
            learn(answer.sequence(), answer.payload());
            if (!mayBeOld && !mayBeOldAt(server) && !answer.hasStatus(503)) {
                followerAnswers++;
                require(
                        answer.sequence() >= atLeast || kind == Kind.QUEUE && handled.contains(atLeast),
                        "a direct get at " + server.name + " has missed " + atLeast + ": " + answer);
            }
        });
    }

    /** A leader may be deposed without knowing it, and a replica without a leader answers with what it has. */
    private boolean mayBeOldAt(SimulatedServer server) {
        return server.listensTo(kind.name()) || server.missesLeaderOf(kind.name());
    }

    /** How many answers of followers were checked. */
    int followerAnswers() {
        return followerAnswers;
    }

    /** The servers that run, and owe an answer to a direct get. */
    List<String> debtors() {
        return unansweredGets.stream()
                .filter(SimulatedServer::isAlive)
                .map(server -> server.name)
                .toList();
    }

    private void readLatest() {
        long atLeast = last();
        client.ask("$JS.API.STREAM.MSG.GET." + kind, List.of(), "{'last_by_subj':'" + kind + "'}", answer -> {
            int code = answer.json().at("/error/err_code").asInt(0);
            require(
                    code == 10008
                            || code == 10077
                            || code == 10118
                            || answer.json().at("/message/seq").asLong(0) >= atLeast,
                    "a read has missed " + atLeast + ": " + answer);
        });
    }

    private void pull(int batch, LongPredicate isHandled) {
        DeliveryCheck.Moment asked = deliveries.now();
        String request = "{'batch':" + batch + ",'no_wait':true}";
        client.ask("$JS.API.CONSUMER.MSG.NEXT." + kind + ".c", List.of(), request, delivery -> {
            if (!delivery.reply().isEmpty()) {
                long sequence = DeliveryCheck.sequenceOf(delivery.reply());
                learn(sequence, delivery.payload());
                deliveries.delivered(sequence, asked, repeat -> require(false, repeat));
                if (isHandled.test(sequence)) {
                    acknowledge(sequence, delivery.reply());
                } else {
                    leftPending.merge(sequence, 1, Integer::sum);
                }
            }
        });
    }

    private void acknowledge(long sequence, String ack) {
        handled.add(sequence);
        world.at(world.soon(20), () -> client.ask(ack, List.of(), "+ACK", answer -> confirm(sequence)));
    }

    /** Publishes until a message is stored, and reads all. Every second message stays pending, so that the audit has some to compare. */
    void workAfterFaults() {
        if (!hasStoredAfterFaults) {
            String text = "message-" + sent.size() + ';';
            sent.add(text);
            client.ask(kind.name(), List.of("Nats-Msg-Id: " + text), text, answer -> {
                long sequence =
                        answer.hasStatus(503) ? 0 : answer.json().path("seq").asLong(0);
                learn(sequence, text);
                hasStoredAfterFaults |= sequence > 0;
            });
        }
        pull(1_000, sequence -> sequence % 2 == 0);
    }

    /** The stream takes a message. Its consumer delivers each one that has to be there, and again those that stay unacknowledged. */
    void awaitProgress(Deadline deadline) {
        deadline.await("a new message in " + kind, () -> hasStoredAfterFaults);
        deadline.await(
                () -> "the delivery of " + undelivered() + " of " + kind,
                () -> undelivered().isEmpty());
        deadline.await(() -> "the messages whose acks were lost: " + consumerInfo(), () -> {
            JsonNode info = consumerInfo();
            return info.path("num_pending").asInt() == 0
                    && info.path("num_ack_pending").asInt() <= leftPending.size();
        });
    }

    private List<Long> undelivered() {
        return known.keySet().stream()
                .filter(sequence -> mustStay(sequence) && !handled.contains(sequence))
                .filter(sequence -> leftPending.getOrDefault(sequence, 0) < 2)
                .toList();
    }

    void finishAll() {
        pull(1_000, any -> true);
    }

    /** All that was pending comes again, and a work queue ends empty. */
    void awaitIdleConsumer(Deadline deadline) {
        deadline.await(() -> "an idle consumer: " + consumerInfo(), () -> {
            JsonNode info = consumerInfo();
            return info.path("num_pending").asInt()
                            + info.path("num_ack_pending").asInt()
                    == 0;
        });
        deadline.await(
                "an empty queue",
                () -> kind != Kind.QUEUE || state().path("messages").asInt() == 0);
    }

    private JsonNode consumerInfo() {
        return client.insist("CONSUMER.INFO." + kind + ".c", "", any -> true);
    }

    private JsonNode state() {
        return client.insist("STREAM.INFO." + kind, "", any -> true).path("state");
    }

    private void confirm(long sequence) {
        deliveries.confirmed(sequence);
        confirmed.add(sequence);
        if (mustStay(sequence) && (kind != Kind.REGISTER || sent.indexOf(known.get(sequence)) == sent.size() - 1)) {
            confirmedInTime.add(sequence);
        }
    }

    /**
     * Each message that a consumer was due is acknowledged, pending or counted as missed. The client cannot know whether an ack without a
     * confirmation has arrived, so the balance is exact only for the consumer that nobody reads.
     */
    private void checkBalance(Set<Long> held, JsonNode consumer) {
        long last = state().path("last_seq").asLong();
        List<Long> gone = LongStream.rangeClosed(1, last)
                .boxed()
                .filter(sequence -> !held.contains(sequence))
                .toList();
        assertThat(consumer.path("num_missed").asLong(0))
                .as("what the consumer of %s has missed", kind)
                .isBetween(
                        gone.stream()
                                .filter(sequence -> !handled.contains(sequence) && !uncounted.contains(sequence))
                                .count(),
                        gone.stream()
                                .filter(sequence -> kind != Kind.QUEUE && !confirmedInTime.contains(sequence))
                                .count());
        if (kind != Kind.QUEUE) {
            JsonNode idle = client.insist("CONSUMER.INFO." + kind + ".idle", "", any -> true);
            assertThat(idle.path("num_missed").asLong(0))
                    .as("what the idle consumer of %s has missed", kind)
                    .isBetween(
                            gone.stream()
                                    .filter(sequence -> !uncounted.contains(sequence))
                                    .count(),
                            (long) gone.size());
            assertThat(idle.path("num_pending").asInt())
                    .as("what the idle consumer of %s has pending", kind)
                    .isEqualTo(held.size());
        }
    }

    /** Checks what the present leader {@code server} holds; returns it, to be compared with the other replicas. */
    String audit(SimulatedServer server) {
        TreeMap<Long, String> held = new TreeMap<>();
        contentsAt(server).stream()
                .filter(answer -> answer.sequence() > 0)
                .forEach(answer -> held.put(answer.sequence(), answer.payload()));
        held.forEach(this::learn);
        assertThat(held.values()).allMatch(text -> sent.contains(text) || text.startsWith("batch-"));
        assertThat(held.keySet())
                .as("%s", kind)
                .containsAll(known.keySet().stream().filter(this::mustStay).toList())
                .noneMatch(this::mustBeGone);
        held.forEach((sequence, text) -> require(
                !text.matches("batch-.*-1") || text.replaceAll("1$", "" + BATCH).equals(held.get(sequence + BATCH - 1)),
                "half of " + text));
        JsonNode consumer = consumerInfo();
        long floor = consumer.at("/ack_floor/stream_seq").asLong();
        assertThat(handled)
                .as("what the consumer of %s has passed", kind)
                .containsAll(held.headMap(floor + 1).keySet());
        checkBalance(held.keySet(), consumer);
        return held + " " + consumer.path("missed") + " " + floor + " " + consumer.at("/delivered/stream_seq") + " "
                + consumer.get("num_ack_pending");
    }

    private List<SimulatedClient.Heard> contentsAt(SimulatedServer server) {
        return client.gather(
                "the contents of " + kind + " at " + server.name,
                answers -> client.get(server, kind.name(), "{'seq':1,'batch':10000}", answers),
                answer -> answer.hasStatus(204) || answer.hasStatus(404));
    }

    private boolean mustStay(long sequence) {
        return switch (kind) {
            case LOG -> sequence >= purgeAsked;
            case REGISTER -> sequence == last();
            case QUEUE -> !handled.contains(sequence);
        };
    }

    private boolean mustBeGone(long sequence) {
        return switch (kind) {
            case LOG -> sequence < purgeDone;
            case REGISTER -> sequence < last();
            case QUEUE -> confirmed.contains(sequence);
        };
    }
}
