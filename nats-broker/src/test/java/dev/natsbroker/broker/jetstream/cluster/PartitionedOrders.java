package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes and changes the stream ORDERS by the same requests as the starter. Its subjects are {@code orders.{customer}.>}. */
final class PartitionedOrders {
    static final String UNDIVIDED = "{'name':'ORDERS','subjects':['orders.*.>'],'num_replicas':%d}";

    record Stored(String stream, long sequence, String subject, String text) {}

    private final ClusterClient client;
    private final int replicas;
    private final String key;
    private final List<Integer> formerCounts = new ArrayList<>();
    private final Map<String, Long> boundaries = new HashMap<>();
    private int count;

    /** @param key {@code customer}, or empty for the message key */
    PartitionedOrders(ClusterClient client, int replicas, String key, int count) {
        this.client = client;
        this.replicas = replicas;
        this.key = key;
        this.count = count;
        if (count == 0) {
            client.ok("STREAM.CREATE.ORDERS", UNDIVIDED.formatted(replicas));
        }
        IntStream.rangeClosed(1, count).forEach(i -> put("CREATE", i % count, "open"));
    }

    String partitionOf(String text) {
        int hash = 0x811c9dc5;
        for (byte each : text.getBytes(UTF_8)) {
            hash = (hash ^ (each & 0xFF)) * 0x01000193;
        }
        return "ORDERS-" + Integer.remainderUnsigned(hash, count);
    }

    String prefixOf(String text) {
        return partitionOf(text).replace('-', '.') + (hasGrown() ? "of" + count : "") + '.';
    }

    private boolean hasGrown() {
        return formerCounts.stream().anyMatch(each -> each > 0);
    }

    private int lastCount() {
        return formerCounts.get(formerCounts.size() - 1);
    }

    void growTo(int wanted) {
        prepare(wanted);
        switchOver();
        open();
    }

    void prepare(int wanted) {
        formerCounts.add(count);
        count = wanted;
        IntStream.range(lastCount(), count).forEach(number -> put("CREATE", number, "prepared"));
    }

    void switchOver() {
        if (lastCount() == 0) {
            client.ok(
                    "STREAM.UPDATE.ORDERS",
                    "{'name':'ORDERS','subjects':['ORDERS.retired.>'],'num_replicas':%d,'metadata':{'partition.state':'retired'}}"
                            .formatted(replicas));
        }
        IntStream.range(0, lastCount()).forEach(number -> put("UPDATE", number, "open"));
    }

    void open() {
        for (int number = lastCount(); number < count; number++) {
            String parent = lastCount() == 0 ? "retired" : number % lastCount() + "of" + count;
            String refusal = client.ask(
                            "ORDERS." + parent + ".orders.probe.x",
                            new Headers().put("Nats-Expected-Last-Sequence", "999999999"),
                            "")
                    .at("/error/description")
                    .asString();
            boundaries.put("ORDERS-" + number, Long.valueOf(refusal.replaceAll("\\D", "")));
            put("UPDATE", number, "open");
        }
    }

    /** The sequence up to which a listener reads the parent before it begins with the partition. */
    long boundaryOf(String partition) {
        return boundaries.getOrDefault(partition, 0L);
    }

    private void put(String action, int number, String state) {
        String subjects = state.equals("prepared")
                ? "'ORDERS.%1$dprepared.>'"
                : hasGrown() ? "'ORDERS.%1$dof%2$d.>','ORDERS-of%2$d.%1$d.>'" : "'ORDERS.%1$d.>'";
        client.ok("STREAM." + action + ".ORDERS-" + number, """
        {'name':'ORDERS-%1$d','subjects':[%2$s],'num_replicas':%3$d,'subject_transform':{'src':'*.*.>','dest':'>'},
        'allow_atomic':true,'allow_rollup_hdrs':true,'republish':{'src':'orders.*.>','dest':'orders.{{wildcard(1)}}.>'},
        'metadata':{'partition.of':'ORDERS','partition.number':'%1$d','partition.count':'%4$d','partition.state':'%5$s',
        'partition.subjects':'orders.{customer}.>','partition.by':'%6$s','partition.former_counts':'%7$s',
        'partition.former_ids_expire':'9000000000'}}""".formatted(
                        number,
                        subjects.formatted(number, count),
                        replicas,
                        count,
                        state,
                        key,
                        formerCounts.stream().map(String::valueOf).collect(Collectors.joining(" "))));
    }

    private List<String> streams() {
        List<String> names = new ArrayList<>();
        client.ok("STREAM.NAMES", "").path("streams").forEach(name -> names.add(name.asString()));
        return names.stream().filter(name -> name.startsWith("ORDERS")).toList();
    }

    private int messagesOf(String stream) {
        return client.info(stream).at("/state/messages").asInt();
    }

    /** The messages of all streams, parents first, once there are at least so many. */
    List<Stored> await(int messages) throws Exception {
        client.cluster()
                .await(
                        messages + " messages",
                        () -> streams().stream().mapToInt(this::messagesOf).sum() >= messages);
        List<Stored> all = new ArrayList<>();
        for (String stream : streams()) {
            PushSubscribeOptions ordered =
                    PushSubscribeOptions.builder().stream(stream).ordered(true).build();
            JetStreamSubscription reader =
                    client.cluster().retry(() -> client.connection().jetStream().subscribe(null, ordered));
            for (int left = messagesOf(stream); left > 0; left--) {
                Message next = reader.nextMessage(Await.LIMIT);
                all.add(new Stored(
                        stream,
                        next.metaData().streamSequence(),
                        next.getSubject(),
                        new String(next.getData(), UTF_8)));
            }
            reader.unsubscribe();
        }
        return all;
    }
}
