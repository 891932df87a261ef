package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Workers on a work queue with order by key and dead letters, and the rules that they can observe through any fault: a key's messages arrive
 * in order, none before its predecessor was given up or acknowledged; each poison message becomes one dead letter, and comes back by a redrive.
 * Nothing else comes again without a {@linkplain DeliveryCheck cause}, and after the faults all is finished within the {@link Deadline}.
 */
public final class KeyedWorkModel {
    private static final List<String> STREAMS = List.of("jobs", "dead");
    private static final int KEYS = 5;
    private static final int MESSAGES = 60;
    private static final int MAX_DELIVER = 12;
    private static final Duration ACK_WAIT = Duration.ofSeconds(1);

    private record Job(int number, String ack) {}

    private final Deque<Job> jobs = new ArrayDeque<>();
    private final Set<Integer> finished = new TreeSet<>();
    private final Set<Integer> redriven = new TreeSet<>();
    private final Map<Integer, Integer> latestOfKey = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final DeliveryCheck deliveries;
    private boolean isFixed;
    private final FaultyServers servers;
    private final Random random;

    public KeyedWorkModel(FaultyServers servers, Random random) {
        this.servers = servers;
        this.random = random;
        this.deliveries = servers.deliveryCheck(ACK_WAIT);
    }

    /** Runs one history, and checks it. */
    public void run(int replicas, String retention, boolean isKeyInHeader) {
        create(replicas, retention, isKeyInHeader);
        servers.withFaults(200, STREAMS, this::work);
        auditDeadLetters();
        servers.insist("$BROKER.API.REDRIVE.START.dead", "{'rate':4}");
        servers.withFaults(50, STREAMS, this::work);
        auditRedrive();
    }

    /** Creates the streams and the consumer, and publishes all messages. */
    private void create(int replicas, String retention, boolean isKeyInHeader) {
        String common = ",'duplicate_window':86400000000000,'num_replicas':" + replicas + "}";
        servers.insist(
                "$JS.API.STREAM.CREATE.jobs",
                "{'name':'jobs','subjects':['jobs.>'],'retention':'" + retention + "'" + common);
        servers.insist("$JS.API.STREAM.CREATE.dead", "{'name':'dead','subjects':['dead.>']" + common);
        String order = isKeyInHeader
                ? "'max_ack_pending':1,'metadata':{'broker.parallel_keys':'8',"
                : "'max_ack_pending':8,'max_ack_pending_per_subject':[{'filter_subject':'jobs.*.*','wildcards':[1],'max_ack_pending':1}],'metadata':{";
        servers.insist(
                "$JS.API.CONSUMER.CREATE.jobs.c",
                "{'stream_name':'jobs','config':{'durable_name':'c','ack_policy':'explicit','ack_wait':"
                        + ACK_WAIT.toNanos() + ",'max_deliver':" + MAX_DELIVER + ',' + order
                        + "'broker.dead_letter':'dead.{consumer}'}}}");
        for (int number = 0; number < MESSAGES; number++) {
            List<String> headers = isKeyInHeader ? List.of("Nats-Msg-Key: " + number % KEYS) : List.of();
            assertThat(servers.insist(
                                    "jobs." + number % KEYS + '.' + number,
                                    headers,
                                    "" + number,
                                    FaultyServers.Answer::isSuccess)
                            .json()
                            .path("seq")
                            .asInt())
                    .isEqualTo(number + 1);
        }
    }

    private static boolean isPoison(int number) {
        return number % 7 == 3;
    }

    /** Pulls, and answers some deliveries. */
    private void work() {
        DeliveryCheck.Moment asked = deliveries.now();
        servers.ask("$JS.API.CONSUMER.MSG.NEXT.jobs.c", "{'batch':3,'expires':200000000}", answer -> {
            if (!answer.payload().isEmpty()) {
                deliveries.delivered(DeliveryCheck.sequenceOf(answer.reply()), asked, violations::add);
                delivered(answer.reply(), answer.payload());
            }
        });
        for (int left = jobs.size(); left > 0; left--) {
            Job job = jobs.remove();
            if (random.nextInt(4) == 0) {
                jobs.add(job);
            } else {
                answer(job);
            }
        }
    }

    private void answer(Job job) {
        long sequence = DeliveryCheck.sequenceOf(job.ack);
        String body = answerTo(job);
        boolean isNak = body.equals("-NAK");
        if (isNak) {
            deliveries.naked(sequence);
        }
        servers.ask(job.ack, body, answer -> {
            if (!isNak && answer.headers().isEmpty()) {
                deliveries.confirmed(sequence);
            }
        });
    }

    private String answerTo(Job job) {
        boolean fails = isPoison(job.number) && !isFixed;
        if (fails ? job.number % 2 == 0 : deliveriesOf(job.ack) == 1 && random.nextInt(4) == 0) {
            return "-NAK";
        }
        finished.add(job.number);
        return fails ? "+TERM poison" : "+ACK";
    }

    private static int deliveriesOf(String ack) {
        return Integer.parseInt(ack.split("\\.")[4]);
    }

    private void delivered(String ack, String payload) {
        int number = Integer.parseInt(payload);
        jobs.add(new Job(number, ack));
        if (isFixed) {
            redriven.add(number);
        } else if (number >= KEYS && !finished.contains(number - KEYS)) {
            violations.add(number + " arrived while its predecessor was in flight");
        }
        if (latestOfKey.merge(number % KEYS, number, Math::max) > number) {
            violations.add(number + " arrived after its successor");
        }
        if (deliveriesOf(ack) == MAX_DELIVER) {
            finished.add(number);
        }
    }

    /** Finishes the work on healthy servers, and checks where each message is. */
    private void auditDeadLetters() {
        drain();
        assertThat(finished).hasSize(MESSAGES);
        List<Integer> dead = new ArrayList<>();
        for (int sequence = countOf("dead"); sequence > 0; sequence--) {
            String data = servers.insist("$JS.API.STREAM.MSG.GET.dead", "{'seq':" + sequence + "}")
                    .at("/message/data")
                    .asString();
            dead.add(Integer.valueOf(new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8)));
        }
        assertThat(dead).containsExactlyInAnyOrderElementsOf(poison());
        jobs.clear();
        latestOfKey.clear();
        deliveries.forget();
        isFixed = true;
    }

    /** Finishes the redrive on healthy servers, and checks that each dead letter has come back once. */
    private void auditRedrive() {
        newDeadline(Duration.ofSeconds(20)).await("the end of the redrive", () -> countOf("dead") == 0);
        drain();
        assertThat(redriven).containsExactlyElementsOf(poison());
        JsonNode info = servers.insist("$JS.API.STREAM.INFO.jobs", "");
        boolean keeps = info.at("/config/retention").asString().equals("limits");
        assertThat(info.at("/state/messages").asInt()).isEqualTo(keeps ? MESSAGES : 0);
        assertThat(info.at("/state/last_seq").asInt()).isEqualTo(MESSAGES);
    }

    private List<Integer> poison() {
        return finished.stream().filter(KeyedWorkModel::isPoison).toList();
    }

    private Deadline newDeadline(Duration bound) {
        return new Deadline(bound, servers::nanoTime, () -> {
            work();
            servers.run(Duration.ofMillis(50));
        });
    }

    private void drain() {
        newDeadline(Deadline.USUAL).await(() -> "an idle consumer: " + consumerInfo(), () -> {
            JsonNode info = consumerInfo();
            return info.path("num_pending").asInt()
                            + info.path("num_ack_pending").asInt()
                    == 0;
        });
        assertThat(violations).isEmpty();
    }

    private JsonNode consumerInfo() {
        return servers.insist("$JS.API.CONSUMER.INFO.jobs.c", "");
    }

    private int countOf(String stream) {
        return servers.insist("$JS.API.STREAM.INFO." + stream, "")
                .at("/state/messages")
                .asInt();
    }
}
