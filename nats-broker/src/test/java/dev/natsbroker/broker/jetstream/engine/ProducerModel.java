package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.FaultyServers.Answer;
import dev.natsbroker.broker.jetstream.stream.TestProducer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;

/**
 * Producers without message ids repeat whatever is unanswered, and lose answers, while faults happen and others publish too. In the end each
 * message is in the stream once, in its producer's order, at the sequence that was acknowledged.
 */
public final class ProducerModel {
    private static final int WINDOW = 12;

    private final FaultyServers servers;
    private final Random random;
    private final List<Sender> senders = List.of(new Sender(1), new Sender(2), new Sender(3));
    private final List<String> surprises = new ArrayList<>();

    public ProducerModel(FaultyServers servers, Random random) {
        this.servers = servers;
        this.random = random;
    }

    /** @param replicas the stream is scaled between these now and then */
    public void run(List<Integer> replicas) {
        servers.insist("$JS.API.STREAM.CREATE.s", config(replicas.get(0)));
        servers.withFaults(200, List.of("s"), () -> act(replicas));
        for (int round = 0; senders.stream().anyMatch(sender -> !sender.waiting.isEmpty()); round++) {
            assertThat(round).as("rounds until all is answered: %s", surprises).isLessThan(100);
            senders.forEach(Sender::repeat);
            servers.run(Duration.ofMillis(500));
        }
        assertThat(surprises).isEmpty();
        Map<Long, String> stream = contents();
        senders.forEach(sender -> sender.audit(stream));
    }

    private static String config(int replicas) {
        return "{'name':'s','num_replicas':" + replicas + '}';
    }

    private void act(List<Integer> replicas) {
        Sender sender = senders.get(random.nextInt(senders.size()));
        if (random.nextBoolean()) {
            sender.repeat();
        }
        for (int count = random.nextInt(4); count > 0; count--) {
            sender.sendNext();
        }
        if (random.nextInt(5) == 0) {
            servers.ask("s", "other", answer -> {});
        }
        if (random.nextInt(30) == 0) {
            servers.ask("$JS.API.STREAM.UPDATE.s", config(replicas.get(random.nextInt(replicas.size()))), answer -> {});
        }
    }

    private Map<Long, String> contents() {
        Map<Long, String> stream = new TreeMap<>();
        long last = servers.insist("$JS.API.STREAM.INFO.s", "")
                .at("/state/last_seq")
                .asLong();
        for (long sequence = 1; sequence <= last; sequence++) {
            JsonNode got = servers.insist("$JS.API.STREAM.MSG.GET.s", "{'seq':" + sequence + '}');
            byte[] payload = Base64.getDecoder().decode(got.at("/message/data").asString());
            stream.put(sequence, new String(payload, StandardCharsets.UTF_8));
        }
        return stream;
    }

    /** Every seventh message is one that the stream refuses. */
    private static boolean isRefused(long number) {
        return number % 7 == 0;
    }

    private final class Sender {
        private final int name;
        private final TestProducer producer;
        private final TreeSet<Long> waiting = new TreeSet<>();
        private final Map<Long, String> acknowledged = new TreeMap<>();
        private long sent;

        Sender(int name) {
            this.name = name;
            this.producer = new TestProducer("_R.p.", name);
        }

        void sendNext() {
            if (waiting.isEmpty() || (waiting.first() > 1 && sent - waiting.first() < WINDOW)) {
                waiting.add(++sent);
                send(sent, 0);
            }
        }

        void repeat() {
            List.copyOf(waiting).forEach(number -> send(number, TestProducer.REPEAT));
        }

        private void send(long number, int flags) {
            if (waiting.contains(number) && random.nextInt(20) > 0) {
                servers.publish(
                        "s",
                        producer.reply(
                                number, number - waiting.first(), number == 1 ? flags | TestProducer.OPEN : flags),
                        isRefused(number) ? List.of("Nats-Expected-Stream: other") : List.of(),
                        textOf(number),
                        answer -> hear(number, answer));
            }
        }

        private String textOf(long number) {
            return name + ":" + number;
        }

        private void hear(long number, Answer answer) {
            if (random.nextInt(3) == 0) {
                return;
            }
            if (answer.isSuccess()) {
                acknowledge(number, answer);
                return;
            }
            int error = answer.json().at("/error/err_code").asInt(10008);
            if (isRefused(number) && (error == 10060 || error == 11002)) {
                waiting.remove(number);
            } else if (waiting.contains(number) && error != 10008 && error != 11001) {
                surprises.add(textOf(number) + ' ' + answer);
            }
        }

        private void acknowledge(long number, Answer answer) {
            JsonNode ack = answer.json();
            if (!ack.has("ordered") || ack.has("duplicate")) {
                surprises.add(textOf(number) + ' ' + answer);
            } else if (number == 1) {
                producer.opened(answer.payload());
            }
            stored(number, ack.path("seq").asLong());
            JsonNode runs = ack.path("runs");
            for (int at = 0; at < runs.size(); at += 3) {
                for (int i = 0; i < runs.get(at + 2).asInt(); i++) {
                    stored(runs.get(at).asLong() + i, runs.get(at + 1).asLong() + i);
                }
            }
        }

        private void stored(long number, long sequence) {
            waiting.remove(number);
            acknowledged.put(sequence, textOf(number));
        }

        void audit(Map<Long, String> stream) {
            Map<Long, String> own = new TreeMap<>(stream);
            own.values().removeIf(text -> !text.startsWith(name + ":"));
            assertThat(sent).isGreaterThan(1);
            assertThat(own).isEqualTo(acknowledged);
            assertThat(own.values())
                    .containsExactlyElementsOf(LongStream.rangeClosed(1, sent)
                            .filter(number -> !isRefused(number))
                            .mapToObj(this::textOf)
                            .toList());
        }
    }
}
