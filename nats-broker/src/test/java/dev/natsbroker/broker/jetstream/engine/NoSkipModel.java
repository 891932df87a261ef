package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.FaultyServers.Answer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * No consumer, source or mirror passes a message that exists, unless it was delivered. None repeats one, and after the faults all catch up
 * within the {@link Deadline}, also with a new message. Each scenario runs under the faults of its servers.
 */
public final class NoSkipModel {
    private static final int STEPS = 80;

    private final FaultyServers servers;
    private final Random random;
    private final int replicas;
    private final Set<String> acknowledged = new TreeSet<>();
    private final List<String> repeats = new ArrayList<>();
    private int count;

    public NoSkipModel(FaultyServers servers, Random random, int replicas) {
        this.servers = servers;
        this.random = random;
        this.replicas = replicas;
    }

    /** A work queue removes what its mirror or source acknowledges, while their consumer is reset. */
    public void resetConsumer(boolean isMirror) {
        create("jobs", ",'retention':'workqueue'");
        create("copy", isMirror ? ",'mirror':{'name':'jobs'}" : ",'sources':[{'name':'jobs'}]");
        newDeadline()
                .await(
                        "the consumer",
                        () -> info("jobs").at("/state/consumer_count").asInt() == 1);
        String consumer = servers.insist("$JS.API.CONSUMER.NAMES.jobs", "")
                .at("/consumers/0")
                .asString();

        servers.withFaults(STEPS, List.of("jobs", "copy"), () -> {
            publish("jobs");
            if (random.nextInt(6) == 0) {
                servers.run(Duration.ofMillis(random.nextInt(3_000)));
                servers.ask(
                        "$JS.API.CONSUMER.RESET.jobs." + consumer,
                        random.nextBoolean() ? "" : "{'seq':1}",
                        answer -> {});
            }
        });

        Deadline deadline = newDeadline();
        BooleanSupplier isEmpty = () -> info("jobs").at("/state/messages").asInt() == 0;
        deadline.await("an empty queue", isEmpty);
        publishLast("jobs");
        deadline.await("the copy of a new job", isEmpty);
        assertThat(contentsOf("copy")).containsAll(acknowledged).doesNotHaveDuplicates();
    }

    /** A source gets all of the new origin; a mirror keeps what it has, and says that it has stopped. */
    public void createOriginAgain() {
        String retention = random.nextBoolean() ? "" : ",'retention':'interest'";
        create("log", "");
        create("mirror", ",'mirror':{'name':'log'}");
        create("all", ",'sources':[{'name':'log'}]");
        for (int left = 1 + random.nextInt(STEPS); left > 0; left--) {
            servers.insist("log", "old" + left);
        }
        List<String> old = contentsOf("log");
        newDeadline()
                .await(
                        "the copies",
                        () -> contentsOf("mirror").equals(old)
                                && contentsOf("all").equals(old));

        servers.insist("$JS.API.STREAM.DELETE.log", "");
        create("log", retention);
        consumer("log", "'ack_policy':'explicit'");
        servers.withFaults(STEPS, List.of("log", "mirror", "all"), () -> publish("log"));

        Deadline deadline = newDeadline();
        deadline.await(
                "the mirror's error",
                () -> info("mirror").at("/mirror/error/err_code").asInt(0) == 10225);
        deadline.await("the source", () -> contentsOf("all").containsAll(acknowledged));
        publishLast("log");
        deadline.await("the copy of a new message", () -> contentsOf("all").containsAll(acknowledged));
        assertThat(contentsOf("mirror")).isEqualTo(old);
        assertThat(contentsOf("all")).doesNotHaveDuplicates();
    }

    /** The stream removes the messages whose headers have the positions of its sources. */
    public void removeCopiesOfManySources(String removal) {
        int sources = 40;
        create("log", ",'subjects':['log.*']");
        create(
                "all",
                removal
                        + IntStream.range(0, sources)
                                .mapToObj(i -> "{'name':'log','filter_subject':'log." + i + "'}")
                                .collect(Collectors.joining(",", ",'sources':[", "]")));

        servers.withFaults(STEPS, List.of("all"), () -> {
            publish("log." + random.nextInt(sources));
            servers.run(Duration.ofMillis(random.nextInt(200)));
            if (removal.isEmpty() && random.nextInt(5) == 0) {
                servers.ask("$JS.API.STREAM.PURGE.all", "", answer -> {});
            }
        });

        Deadline deadline = newDeadline();
        deadline.await("the sources", () -> lastOf("all") >= lastOf("log"));
        IntStream.range(0, sources).forEach(i -> publishLast("log." + i));
        deadline.await("a new message of each source", () -> lastOf("all") >= lastOf("log"));
        servers.run(Duration.ofSeconds(1));
        servers.run(Duration.ofSeconds(1));
        assertThat(lastOf("all")).isEqualTo(lastOf("log"));
    }

    /** Whatever a denied worker pulls and acknowledges, the next reader gets each denied job with its first delivery. */
    public void denyReader(String ackPolicy) {
        create("jobs", ",'subjects':['jobs.*'],'retention':'interest'");
        Duration ackWait = Duration.ofMillis(500);
        consumer("jobs", "'max_deliver':2,'ack_wait':" + ackWait.toNanos() + ",'ack_policy':'" + ackPolicy + "'");
        DeliveryCheck check = servers.deliveryCheck(ackWait);
        List<Answer> deliveries = new ArrayList<>();

        servers.withFaults(STEPS, List.of("jobs"), () -> {
            publish(random.nextBoolean() ? "jobs.open" : FaultyServers.SECRET);
            pull(FaultyServers.DENIED_INBOX, 1 + random.nextInt(3), check, deliveries);
            List<Answer> got = List.copyOf(deliveries);
            deliveries.clear();
            assertThat(got).noneMatch(each -> each.payload().startsWith(FaultyServers.SECRET));
            got.forEach(each -> servers.ask(each.reply(), "", answer -> {
                if (answer.headers().isEmpty()) {
                    check.confirmed(DeliveryCheck.sequenceOf(each.reply()));
                }
            }));
        });

        acknowledged.removeIf(job -> !job.startsWith(FaultyServers.SECRET));
        newDeadline().await("the denied jobs", () -> {
            pull("_R.permitted.", STEPS, check, deliveries);
            servers.run(Duration.ofMillis(100));
            return deliveries.stream()
                    .filter(each -> each.reply().startsWith("$JS.ACK.jobs.C.1."))
                    .map(Answer::payload)
                    .toList()
                    .containsAll(acknowledged);
        });
        assertThat(acknowledged).isNotEmpty();
        assertThat(repeats).isEmpty();
    }

    private void pull(String inbox, int batch, DeliveryCheck check, List<Answer> deliveries) {
        DeliveryCheck.Moment asked = check.now();
        servers.publish(
                "$JS.API.CONSUMER.MSG.NEXT.jobs.C",
                inbox + count++,
                List.of(),
                "{'batch':" + batch + ",'expires':300000000}",
                answer -> {
                    if (!answer.reply().isEmpty()) {
                        check.delivered(DeliveryCheck.sequenceOf(answer.reply()), asked, repeats::add);
                        deliveries.add(answer);
                    }
                });
    }

    private void create(String stream, String more) {
        servers.insist(
                "$JS.API.STREAM.CREATE." + stream, "{'name':'" + stream + "','num_replicas':" + replicas + more + "}");
    }

    private void consumer(String stream, String more) {
        servers.insist(
                "$JS.API.CONSUMER.CREATE." + stream + ".C",
                "{'stream_name':'" + stream + "','config':{'durable_name':'C'," + more + "}}");
    }

    private void publish(String subject) {
        String text = subject + '-' + count++;
        servers.ask(subject, text, answer -> {
            if (answer.isSuccess()) {
                acknowledged.add(text);
            }
        });
    }

    /** After the faults, so it has to be stored. */
    private void publishLast(String subject) {
        String text = subject + '-' + count++;
        servers.insist(subject, List.of("Nats-Msg-Id: " + text), text, Answer::isSuccess);
        acknowledged.add(text);
    }

    private JsonNode info(String stream) {
        return servers.insist(
                        "$JS.API.STREAM.INFO." + stream,
                        "",
                        answer -> answer.json().has("state"))
                .json();
    }

    private long lastOf(String stream) {
        return info(stream).at("/state/last_seq").asLong();
    }

    private List<String> contentsOf(String stream) {
        List<String> texts = new ArrayList<>();
        for (long sequence = 1, last = lastOf(stream); sequence <= last; sequence++) {
            JsonNode got = servers.insist("$JS.API.STREAM.MSG.GET." + stream, "{'seq':" + sequence + "}");
            texts.add(new String(
                    Base64.getDecoder().decode(got.at("/message/data").asString()), StandardCharsets.UTF_8));
        }
        return texts;
    }

    private Deadline newDeadline() {
        return new Deadline(Deadline.WITH_COPIES, servers::nanoTime, () -> servers.run(Duration.ofSeconds(1)));
    }
}
