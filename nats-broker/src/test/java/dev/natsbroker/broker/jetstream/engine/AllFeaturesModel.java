package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Publishers, workers and an operator on a {@linkplain DrawnFeatures random combination} of dead letters, redrives, order by key, limits,
 * batches and sources. Through any fault:
 *
 * <ul>
 *   <li>Every acknowledged message is in its stream, handled, a dead letter, or was removed by a limit that applied to it.
 *   <li>One that has failed is handled or a dead letter, whatever the limits. A dead letter is stored once.
 *   <li>A message has one sequence and keeps its id, and the messages of a key first arrive in order.
 *   <li>No message comes again without a {@linkplain DeliveryCheck cause}, or more often than it was a dead letter.
 *   <li>After the faults, the source, the consumers and a confirmed redrive finish in time, unless the dead letters have no room.
 *   <li>In the end all dead letters are handled and removed.
 * </ul>
 */
public final class AllFeaturesModel {
    private static final int KEYS = 6;

    /** No message of this model takes more of {@code max_bytes}. */
    private static final int SIZE_MAX = 260;

    private static final String REDRIVE = "$BROKER.API.REDRIVE.";
    private static final String WORKER = "jobs.c";
    private static final String BYSTANDER = "jobs.bystander";
    private static final String WATCHER = "dead.watcher";
    private static final Duration DEFAULT_ACK_WAIT = Duration.ofSeconds(30);

    private static final class Job {
        final int number;
        final String subject;
        boolean isAcknowledged;
        boolean wasDelivered;
        boolean hasFailed;
        boolean isHandled;

        /** The sequences of its dead letters that the client has seen. */
        final Set<Long> letters = new HashSet<>();

        /** Its deliveries that only a redrive explains. */
        final List<String> repeats = new ArrayList<>();

        /** In {@code jobs}; 0 while unknown. */
        long sequence;

        Job(int number, String subject) {
            this.number = number;
            this.subject = subject;
        }

        @Override
        public String toString() {
            return "job " + number + " on " + subject + " at " + sequence;
        }
    }

    private record Delivery(Job job, String ack) {}

    private record Stored(long sequence, Job job, String headers) {}

    private final FaultyServers servers;
    private final Random random;
    private final int replicas;
    private final DrawnFeatures features;
    private final List<Job> jobs = new ArrayList<>();
    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private final Deque<Runnable> reactions = new ArrayDeque<>();
    private final Map<String, Long> latestOfKey = new HashMap<>();
    private final Map<String, Long> letterOfId = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, DeliveryCheck> deliveryChecks = new HashMap<>();
    private int redrivesAsked;
    private boolean wasRedriveConfirmed;
    private boolean isFixed;

    public AllFeaturesModel(FaultyServers servers, Random random, int replicas) {
        this.servers = servers;
        this.random = random;
        this.replicas = replicas;
        this.features = DrawnFeatures.draw(random);
    }

    /** Runs one history, and checks it. */
    public void run() {
        try {
            create();
            servers.withFaults(300, List.of("jobs", "dead"), this::act);
            drain(this::isDeadFull);
            servers.insist("$JS.API.STREAM.UPDATE.dead", DrawnFeatures.dead(replicas, 0));
            drain(() -> false);
            auditPlaces();
            isFixed = true;
            redriveAll();
            auditPlaces();
        } catch (AssertionError e) {
            throw new AssertionError(features + ": " + e.getMessage(), e);
        }
    }

    private void create() {
        servers.insist("$JS.API.STREAM.CREATE.dead", DrawnFeatures.dead(replicas, features.deadMax()));
        servers.insist(
                "$JS.API.STREAM.CREATE.far", "{'name':'far','subjects':['far.*'],'num_replicas':" + replicas + "}");
        servers.insist("$JS.API.STREAM.CREATE.jobs", features.jobs(replicas));
        servers.insist("$JS.API.CONSUMER.CREATE.jobs.c", features.consumer());
        deliveryChecks.put(WORKER, servers.deliveryCheck(DrawnFeatures.ACK_WAIT));
        createReader("dead", "watcher");
        if (features.hasBystander()) {
            createReader("jobs", "bystander");
        }
    }

    private void createReader(String stream, String name) {
        servers.insist(
                "$JS.API.CONSUMER.CREATE." + stream + '.' + name,
                "{'stream_name':'" + stream + "','config':{'durable_name':'" + name + "','ack_policy':'explicit'}}");
        deliveryChecks.put(stream + '.' + name, servers.deliveryCheck(DEFAULT_ACK_WAIT));
    }

    private void act() {
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5 -> publish(features.hasSource() && random.nextInt(3) == 0 ? "far." : "near.");
            case 6 -> publishBatch();
            case 7, 8 -> startRedrive();
            case 9 -> {
                if (random.nextInt(4) == 0) {
                    servers.ask(REDRIVE + "CANCEL.dead", "", answer -> {});
                }
            }
            default -> work();
        }
    }

    private Job newJob(String prefix) {
        jobs.add(new Job(jobs.size(), prefix + random.nextInt(KEYS)));
        return jobs.get(jobs.size() - 1);
    }

    private void publish(String prefix) {
        Job job = newJob(prefix);
        servers.ask(job.subject, List.of("Nats-Msg-Id: id" + job.number), "" + job.number, answer -> {
            job.isAcknowledged |= answer.isSuccess();
            if (answer.isSuccess() && prefix.equals("near.")) {
                place(job, answer.json().path("seq").asLong());
            }
        });
    }

    private void publishBatch() {
        List<Job> batch = IntStream.range(0, 2 + random.nextInt(4))
                .mapToObj(any -> newJob("near."))
                .toList();
        for (int i = 0; i < batch.size(); i++) {
            Job job = batch.get(i);
            List<String> headers = new ArrayList<>(List.of(
                    "Nats-Msg-Id: id" + job.number,
                    "Nats-Batch-Id: b" + batch.get(0).number,
                    "Nats-Batch-Sequence: " + (i + 1)));
            if (i == batch.size() - 1) {
                headers.add("Nats-Batch-Commit: 1");
            }
            servers.ask(job.subject, headers, "" + job.number, answer -> committed(batch, answer));
        }
    }

    private void committed(List<Job> batch, FaultyServers.Answer answer) {
        for (int i = 0; i < batch.size() && answer.isSuccess(); i++) {
            batch.get(i).isAcknowledged = true;
            place(batch.get(i), answer.json().path("seq").asLong() - batch.size() + 1 + i);
        }
    }

    private void place(Job job, long sequence) {
        if (job.sequence != 0 && job.sequence != sequence) {
            violations.add(job + " is also at " + sequence);
        }
        job.sequence = sequence;
    }

    private void startRedrive() {
        redrivesAsked++;
        servers.ask(
                REDRIVE + "START.dead",
                "{'rate':" + 5 * random.nextInt(3) + "}",
                answer -> wasRedriveConfirmed |= answer.isSuccess());
    }

    private void work() {
        pull(WORKER, this::delivered);
        pull(WATCHER, this::sawLetter);
        if (features.hasBystander()) {
            pull(BYSTANDER, this::sawAsBystander);
        }
        for (int left = reactions.size(); left > 0; left--) {
            reactions.remove().run();
        }
        for (int left = deliveries.size(); left > 0; left--) {
            Delivery delivery = deliveries.remove();
            if (random.nextInt(4) == 0) {
                deliveries.add(delivery);
            } else {
                answer(delivery);
            }
        }
    }

    private void pull(String consumer, BiConsumer<Job, FaultyServers.Answer> receiver) {
        DeliveryCheck.Moment asked = checkOf(consumer).now();
        servers.ask("$JS.API.CONSUMER.MSG.NEXT." + consumer, "{'batch':3,'expires':200000000}", answer -> {
            if (!answer.payload().isEmpty()) {
                Job job = jobs.get(Integer.parseInt(answer.payload()));
                List<String> repeats = consumer.equals(WORKER) ? job.repeats : violations;
                checkOf(consumer).delivered(sequenceOf(answer), asked, repeat -> repeats.add(consumer + ": " + repeat));
                receiver.accept(job, answer);
            }
        });
    }

    private DeliveryCheck checkOf(String consumer) {
        return Objects.requireNonNull(deliveryChecks.get(consumer));
    }

    /** Sends an ack or a termination. */
    private void finish(String consumer, String ack, String body, Runnable whenConfirmed) {
        servers.ask(ack, body, answer -> {
            if (answer.headers().isEmpty()) {
                checkOf(consumer).confirmed(DeliveryCheck.sequenceOf(ack));
                whenConfirmed.run();
            }
        });
    }

    private static long sequenceOf(FaultyServers.Answer delivery) {
        return DeliveryCheck.sequenceOf(delivery.reply());
    }

    private void delivered(Job job, FaultyServers.Answer delivery) {
        place(job, sequenceOf(delivery));
        if (!headerOf(delivery.headers(), "Nats-Msg-Id").equals("id" + job.number)) {
            violations.add(job + " has lost its id: " + delivery.headers());
        }
        if (features.ordersByKey() && !job.wasDelivered && latestOfKey.getOrDefault(job.subject, 0L) > job.sequence) {
            violations.add(job + " first arrived after its successor");
        }
        if (!features.evicts()) { // a crash can undo an eviction, and the delivery that followed it
            passed(job);
        }
        job.wasDelivered = true;
        deliveries.add(new Delivery(job, delivery.reply()));
    }

    private void passed(Job job) {
        latestOfKey.merge(job.subject, job.sequence, Math::max);
    }

    private void sawAsBystander(Job job, FaultyServers.Answer delivery) {
        place(job, sequenceOf(delivery));
        reactions.add(() -> finish(BYSTANDER, delivery.reply(), "+ACK", () -> {}));
    }

    private void sawLetter(Job job, FaultyServers.Answer delivery) {
        job.hasFailed = true;
        noteLetter(new Stored(sequenceOf(delivery), job, delivery.headers()));
        reactions.add(() -> finish(WATCHER, delivery.reply(), "+ACK", () -> {}));
    }

    private void noteLetter(Stored letter) {
        letter.job.letters.add(letter.sequence);
        String id = headerOf(letter.headers, "Nats-Msg-Id");
        long first = letterOfId.computeIfAbsent(id, any -> letter.sequence);
        if (first != letter.sequence && !id.startsWith("dead-letter.")) {
            violations.add("the dead letter of " + letter.job + " is stored at " + first + " and " + letter.sequence);
        }
    }

    private static String headerOf(String headers, String name) {
        Matcher found = Pattern.compile("\n" + name + ": ([^\r]*)").matcher(headers);
        return found.find() ? found.group(1) : "";
    }

    private void answer(Delivery delivery) {
        Job job = delivery.job;
        if (isFixed || job.number % 3 > 0 || job.hasFailed && random.nextInt(3) == 0) {
            job.isHandled = true;
            finish(WORKER, delivery.ack, "+ACK", () -> passed(job));
        } else if (random.nextBoolean()) {
            checkOf(WORKER).naked(job.sequence);
            servers.ask(delivery.ack, "-NAK", answer -> {});
        } else if (features.hasClientLetters() && random.nextBoolean()) {
            writeLetter(delivery);
        } else {
            finish(WORKER, delivery.ack, "+TERM", () -> reactions.add(() -> checkFailure(job)));
        }
    }

    /** If the message outlives its confirmed termination, no limit had removed it before. */
    private void checkFailure(Job job) {
        servers.ask(
                "$JS.API.STREAM.MSG.GET.jobs",
                "{'seq':" + job.sequence + "}",
                answer -> job.hasFailed |= answer.isSuccess());
    }

    private void writeLetter(Delivery delivery) {
        Job job = delivery.job;
        List<String> headers = List.of(
                "Nats-Msg-Id: dead-letter.jobs.c." + job.sequence,
                "Nats-Dead-Letter-Msg-Id: id" + job.number,
                "Nats-Dead-Letter-Subject: " + job.subject,
                "Nats-Dead-Letter-Stream: jobs",
                "Nats-Dead-Letter-Consumer: c",
                "Nats-Dead-Letter-Sequence: " + job.sequence);
        servers.ask("dead.c", headers, "" + job.number, stored -> {
            if (stored.isSuccess()) {
                job.hasFailed = true;
                reactions.add(() -> finish(
                        WORKER, delivery.ack, "+TERM {'dead_letter':false,'message':'dead letter: own'}", () -> {}));
            }
        });
    }

    private JsonNode redriveStatus() {
        return servers.insist(REDRIVE + "STATUS.dead", "");
    }

    /** Failed messages then wait in their consumer, and hold up others, until an operator makes room. */
    private boolean isDeadFull() {
        return features.deadMax() > 0 && infoOf("dead").at("/state/messages").asInt() >= features.deadMax();
    }

    /** Works until all is done. The worker's consumer and the redrive need not finish while {@code isHeldUp}. */
    private void drain(BooleanSupplier isHeldUp) {
        Duration bound = features.hasSource() ? Deadline.WITH_COPIES : Deadline.USUAL;
        Deadline deadline = new Deadline(bound, servers::nanoTime, () -> {
            work();
            servers.run(Duration.ofMillis(50));
        });
        if (wasRedriveConfirmed) {
            deadline.await(
                    () -> "the end of the redrive: " + redriveStatus(),
                    () -> !redriveStatus().path("state").asString().equals("running") || isHeldUp.getAsBoolean());
        }
        if (features.hasSource()) {
            long last = infoOf("far").at("/state/last_seq").asLong();
            deadline.await(
                    () -> "the source: " + infoOf("jobs").at("/sources/0"),
                    () -> infoOf("jobs").at("/sources/0/seq").asLong(0) >= last);
        }
        awaitIdle(deadline, WORKER, isHeldUp);
        if (wasRedriveConfirmed) {
            deadline.await(
                    () -> "the removal of dead letters: " + redriveStatus(),
                    () -> redriveStatus().path("unacknowledged").asInt() == 0 || isHeldUp.getAsBoolean());
        }
        for (String reader : features.hasBystander() ? List.of(WATCHER, BYSTANDER) : List.of(WATCHER)) {
            deadline.await(
                    () -> "the deliveries of " + consumerInfo(reader),
                    () -> consumerInfo(reader).path("num_pending").asInt() == 0);
        }
    }

    private void awaitIdle(Deadline deadline, String consumer, BooleanSupplier isHeldUp) {
        deadline.await(() -> "an idle consumer: " + consumerInfo(consumer), () -> {
            JsonNode info = consumerInfo(consumer);
            return info.path("num_pending").asInt()
                                    + info.path("num_ack_pending").asInt()
                            == 0
                    || isHeldUp.getAsBoolean();
        });
    }

    private JsonNode consumerInfo(String consumer) {
        return servers.insist("$JS.API.CONSUMER.INFO." + consumer, "");
    }

    /** A client's dead letter has no receipt if its termination was lost. */
    private void redriveAll() {
        deliveries.clear();
        reactions.clear();
        servers.insist(REDRIVE + "START.dead", features.hasClientLetters() ? "{'unverified':'>'}" : "");
        wasRedriveConfirmed = true;
        drain(() -> false);
        assertThat(contentOf("dead"))
                .as("dead letters after %s", redriveStatus())
                .isEmpty();
    }

    private JsonNode infoOf(String stream) {
        return servers.insist("$JS.API.STREAM.INFO." + stream, "");
    }

    private List<Stored> contentOf(String stream) {
        List<Stored> content = new ArrayList<>();
        for (long next = 1; ; next = content.get(content.size() - 1).sequence + 1) {
            JsonNode message = servers.insist(
                            "$JS.API.STREAM.MSG.GET." + stream,
                            "{'seq':" + next + ",'next_by_subj':'>'}",
                            answer -> answer.isSuccess() || answer.payload().contains("10037"))
                    .json()
                    .path("message");
            if (message.isMissingNode()) {
                return content;
            }
            Job job = jobs.get(Integer.parseInt(decode(message.path("data"))));
            content.add(new Stored(message.path("seq").asLong(), job, decode(message.path("hdrs"))));
        }
    }

    private static String decode(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asString("")), StandardCharsets.UTF_8);
    }

    private void auditPlaces() {
        List<Stored> letters = contentOf("dead");
        letters.forEach(this::noteLetter);
        contentOf("jobs").forEach(stored -> place(stored.job, stored.sequence));
        Set<Job> dead = letters.stream().map(Stored::job).collect(Collectors.toSet());
        for (Job job : jobs) {
            if (!job.isHandled && !dead.contains(job)) {
                if (job.hasFailed) {
                    violations.add(job + " has failed, and is nowhere");
                } else if (job.isAcknowledged && !mayBeRemovedByLimit(job)) {
                    violations.add(job + " is neither handled nor a dead letter, and no limit has applied to it");
                }
            }
        }
        assertThat(violations).isEmpty();
        auditRepeats();
    }

    /** Each dead letter explains one delivery. A redrive may have removed some before the client saw whose they were. */
    private void auditRepeats() {
        long unseenLetters = infoOf("dead").at("/state/last_seq").asLong()
                - jobs.stream().mapToInt(job -> job.letters.size()).sum();
        assertThat(jobs.stream().flatMap(job -> job.repeats.stream().skip(redrivesOf(job))))
                .as("deliveries that no redrive explains")
                .hasSizeLessThanOrEqualTo((int) unseenLetters);
    }

    /** A dead letter stays for the next redrive if its message fails again, and the newer one finds no room or is a client's. */
    private int redrivesOf(Job job) {
        boolean mayStay = features.deadMax() > 0 || features.hasClientLetters();
        return job.letters.size() + (mayStay && !job.letters.isEmpty() ? redrivesAsked : 0);
    }

    /** Counts every message that may have been stored after it. */
    private boolean mayBeRemovedByLimit(Job job) {
        Map<String, Long> later = jobs.stream()
                .filter(other -> other != job && (other.sequence == 0 || other.sequence > job.sequence))
                .collect(Collectors.groupingBy(other -> other.subject, Collectors.counting()));
        long perSubject = features.maxPerSubject() == 0 ? Long.MAX_VALUE : features.maxPerSubject();
        long survivors = later.values().stream()
                .mapToLong(count -> Math.min(count, perSubject))
                .sum();
        boolean isDisplaced = features.maxMsgs() > 0 && survivors >= features.maxMsgs()
                || features.maxBytes() > 0 && (survivors + 1) * SIZE_MAX > features.maxBytes();
        return features.maxAgeSeconds() > 0
                || later.getOrDefault(job.subject, 0L) >= perSubject
                || isDisplaced && !features.discardsNew();
    }
}
