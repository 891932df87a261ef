package dev.natsbroker.bench.faults;

import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Clients that compete for a few keys of a bucket: they read from the leader, and write with the revision that they saw last. */
final class KeyValueLoad implements Workload {
    private static final int PER_SECOND = 60;
    private static final int WRONG_REVISION = 10071;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private record Key(String subject, Queue<KeyCall> history, Map<Client, Long> seen) {}

    private final List<Key> keys = Stream.of("a", "b", "c")
            .map(name -> new Key("$KV.KEYS." + name, new ConcurrentLinkedQueue<>(), new ConcurrentHashMap<>()))
            .toList();
    private final AtomicLong values = new AtomicLong();
    private final Repeater calling = new Repeater();
    private final ManagedStream stream;

    KeyValueLoad(List<Client> clients, Random random) {
        stream = ManagedStream.create(
                clients.get(0),
                "KV_KEYS",
                clients.size(),
                "'subjects':['$KV.KEYS.>'],'max_msgs_per_subject':5,'discard':'new','allow_direct':true");
        calling.start(clients, PER_SECOND, client -> {
            Key key = keys.get(random.nextInt(keys.size()));
            KeyCall call = random.nextBoolean() ? read(client, key) : write(client, key);
            key.history().add(call);
            key.seen().merge(client, call.revision(), Math::max);
        });
    }

    private static KeyCall read(Client client, Key key) throws IOException {
        long begin = System.nanoTime();
        String request = "{\"last_by_subj\":\"" + key.subject() + "\"}";
        Stored last = Stored.of(Client.await(client.send("$JS.API.STREAM.MSG.GET.KV_KEYS", null, request, TIMEOUT)));
        return new KeyCall(KeyCall.Kind.READ, 0, last.text(), last.sequence(), begin, System.nanoTime());
    }

    private KeyCall write(Client client, Key key) {
        long expected = key.seen().getOrDefault(client, 0L);
        String value = "value-" + values.incrementAndGet();
        Headers headers = new Headers().put("Nats-Expected-Last-Subject-Sequence", Long.toString(expected));
        long begin = System.nanoTime();
        try {
            JsonNode answer = Client.await(client.send(key.subject(), headers, value, TIMEOUT));
            if (Client.errorOf(answer) == WRONG_REVISION) {
                return new KeyCall(KeyCall.Kind.REFUSED, expected, value, 0, begin, System.nanoTime());
            }
            long revision = Client.accepted(answer).path("seq").asLong();
            return new KeyCall(KeyCall.Kind.WRITTEN, expected, value, revision, begin, System.nanoTime());
        } catch (IOException e) {
            return new KeyCall(KeyCall.Kind.IN_DOUBT, expected, value, 0, begin, System.nanoTime());
        }
    }

    @Override
    public ManagedStream stream() {
        return stream;
    }

    @Override
    public void stop() {
        calling.stop();
    }

    @Override
    public List<String> check(List<String> servers) {
        for (String server : servers) {
            keys.forEach(key -> key.history().add(stream.readFrom(server, () -> read(stream.client(), key))));
        }
        return keys.stream()
                .flatMap(key ->
                        KeyCheck.violations(key.history()).stream().map(violation -> key.subject() + ": " + violation))
                .toList();
    }

    @Override
    public String summary() {
        return "calls "
                + keys.stream()
                        .flatMap(key -> key.history().stream())
                        .collect(Collectors.groupingBy(KeyCall::kind, TreeMap::new, Collectors.counting()));
    }
}
