package dev.natsbroker.app.upgrade;

import static dev.natsbroker.app.upgrade.ClusterServer.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.app.upgrade.RetryingClient.Answer;
import dev.natsbroker.app.upgrade.RetryingClient.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The servers of a cluster are replaced one by one with this version, rolled back, and upgraded again, while clients publish and consume. */
@Tag("full")
@Tag("upgrade")
class RollingUpgradeTest {
    private static final int SERVERS = 3;
    private static final int PUBLISHERS = 2;
    private static final int BATCH = 200;
    private static final List<String> COPIES = List.of("MIRROR", "LATEST");
    private static final String PULL = "{\"batch\":1,\"expires\":1000000000}";
    /** How many messages are published and consumed in each state of the cluster, at least. */
    private static final int MESSAGES_PER_STEP = 50;

    private final List<ClusterServer> servers = new CopyOnWriteArrayList<>();
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private final List<Future<?>> load = new ArrayList<>();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final Set<String> fed = new HashSet<>();
    private final Set<String> readFromFeed = new HashSet<>();
    private volatile boolean loaded = true;

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        loaded = false;
        clients.shutdownNow();
        servers.forEach(ClusterServer::close);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES) // the first run builds the release
    void shouldLoseNoAcknowledgedMessageAndNoDeadLetter() throws Exception {
        // given
        List<String> release = List.of(Release.LAST.launcher().toString());
        for (int i = 0; i < SERVERS; i++) {
            servers.add(new ClusterServer(release, folder, "S" + i, servers));
        }
        awaitHealthy();
        createStream();
        startLoad();
        createJobs();

        // when
        for (int i = 0; i < SERVERS; i++) {
            failJob(i);
            if (i == SERVERS - 1) {
                startRedrive();
            }
            replace(i, ClusterServer.current(), false);
        }
        for (List<String> version : List.of(release, ClusterServer.current())) {
            for (int i = SERVERS - 1; i >= 0; i--) {
                replace(i, version, i == 1);
                leadCopies(i);
            }
        }
        loaded = false;
        for (Future<?> client : load) {
            client.get();
        }

        // then
        try (RetryingClient client = new RetryingClient(servers, 0)) {
            assertThatAllJobsAreRedriven(client);
            for (String copy : COPIES) {
                awaitState(client, copy, "last_seq", acknowledged.size());
            }
            consumeRest(client);
            assertThat(consumed).isEqualTo(acknowledged.keySet());
            for (int i = 0; i < SERVERS; i++) {
                makeLeader(client, "ORDERS", "S" + i);
                assertThat(stored(client)).as("messages on S%d", i).isEqualTo(acknowledged);
            }
        }
    }

    /** So each version goes on at positions that the other one has stored. */
    private void leadCopies(int index) throws Exception {
        try (RetryingClient client = new RetryingClient(servers, index)) {
            for (String copy : COPIES) {
                makeLeader(client, copy, "S" + index);
            }
        }
    }

    private void replace(int index, List<String> version, boolean isKilled) throws Exception {
        ClusterServer old = servers.get(index);
        BatchReader reader = beginFeed(index);
        if (isKilled) {
            old.close();
        } else {
            old.stop();
        }
        assertThatItUnderstoodTheOthers(old);
        // While the second server is down, the majority is one server of each version.
        awaitProgress();
        List<ClusterServer> others =
                servers.stream().filter(server -> server != old).toList();
        ClusterServer upgraded = new ClusterServer(version, folder, "S" + index, others);
        servers.set(index, upgraded);
        awaitHealthy();
        awaitProgress();
        assertThatItUnderstoodTheOthers(upgraded);
        finishFeed(reader);
    }

    /** The server that is about to be replaced leaves a half-acknowledged batch to its successor. */
    private BatchReader beginFeed(int leader) throws Exception {
        int other = (leader + 1) % SERVERS;
        try (RetryingClient client = new RetryingClient(servers, other)) {
            makeLeader(client, "FEED", "S" + leader);
            List<Request> burst = new ArrayList<>();
            for (int i = 0; i < BATCH; i++) {
                String text = "feed-" + fed.size();
                fed.add(text);
                burst.add(new Request("feed", "NATS/1.0\r\nNats-Msg-Id: " + text + "\r\n\r\n", text));
            }
            eventually(() -> {
                if (client.request(burst).stream()
                        .anyMatch(answer -> answer.body().contains("error"))) {
                    throw new IOException("the feed has refused a message");
                }
                return true;
            });
        }
        BatchReader reader = new BatchReader(servers.get(other), readFromFeed);
        reader.beginBatch();
        return reader;
    }

    private void finishFeed(BatchReader reader) throws Exception {
        try (RetryingClient client = new RetryingClient(servers, 0)) {
            eventually(() -> {
                reader.goOn();
                JsonNode info = client.api("CONSUMER.INFO.FEED.reader", "");
                if (info.at("/ack_floor/stream_seq").asInt() < fed.size()) {
                    throw new IOException("the feed is not acknowledged: " + info);
                }
                return true;
            });
        } finally {
            reader.close();
        }
        assertThat(readFromFeed).isEqualTo(fed);
    }

    private static void assertThatItUnderstoodTheOthers(ClusterServer server) throws IOException {
        assertThat(server.log())
                .doesNotContain(
                        "[FTL]",
                        "cannot be read",
                        "dropped a message of",
                        "is damaged",
                        "cannot trust its log",
                        "old copy",
                        "too old");
    }

    private void awaitHealthy() throws Exception {
        for (ClusterServer server : servers) {
            server.awaitHealthy();
        }
    }

    private void createStream() throws Exception {
        try (RetryingClient client = new RetryingClient(servers, 0)) {
            client.api("STREAM.CREATE.ORDERS", """
                    {"name":"ORDERS","subjects":["orders"],"num_replicas":3,"duplicate_window":3600000000000}""");
            client.api("STREAM.CREATE.MIRROR", """
                    {"name":"MIRROR","mirror":{"name":"ORDERS"},"num_replicas":3}""");
            client.api("STREAM.CREATE.LATEST", """
                    {"name":"LATEST","sources":[{"name":"ORDERS"}],"num_replicas":3,"max_msgs":1,"duplicate_window":100000000}""");
            client.api("STREAM.CREATE.FEED", """
                    {"name":"FEED","subjects":["feed"],"num_replicas":3,"duplicate_window":3600000000000}""");
            client.api("CONSUMER.CREATE.FEED.reader", """
                    {"stream_name":"FEED","config":{"durable_name":"reader","ack_policy":"explicit","ack_wait":5000000000}}""");
            client.api("CONSUMER.CREATE.ORDERS.worker", """
                    {"stream_name":"ORDERS","config":{"durable_name":"worker","ack_policy":"explicit","ack_wait":2000000000}}""");
        }
    }

    private void createJobs() throws Exception {
        try (RetryingClient client = new RetryingClient(servers, 0)) {
            client.api("STREAM.CREATE.DEAD", """
                    {"name":"DEAD","subjects":["dead"],"num_replicas":3,"duplicate_window":3600000000000}""");
            client.api("STREAM.CREATE.JOBS", """
                    {"name":"JOBS","subjects":["jobs"],"num_replicas":3,"retention":"workqueue","metadata":{"broker.dead_letter":"dead"}}""");
            client.api("CONSUMER.CREATE.JOBS.worker", """
                    {"stream_name":"JOBS","config":{"durable_name":"worker","ack_policy":"explicit","ack_wait":2000000000}}""");
        }
    }

    /** S0 is upgraded first, so from the second job on, old replicas replay what a new leader logs. */
    private void failJob(int number) throws Exception {
        try (RetryingClient client = new RetryingClient(servers, 0)) {
            makeLeader(client, "JOBS", "S0");
            client.publish("jobs", "job " + number);
            assertThat(answerJob(client, "+TERM")).isEqualTo("job " + number);
            awaitState(client, "DEAD", "last_seq", number + 1);
        }
    }

    /** It begins while one server still runs the last release. */
    private void startRedrive() throws Exception {
        try (RetryingClient client = new RetryingClient(servers, 0)) {
            makeLeader(client, "DEAD", "S0");
            eventually(() -> {
                // A repeated start is rejected, so the status tells whether one has succeeded.
                client.request(List.of(new Request("$BROKER.API.REDRIVE.START.DEAD", "")));
                Answer status = client.request(List.of(new Request("$BROKER.API.REDRIVE.STATUS.DEAD", "")))
                        .get(0);
                if (!status.body().contains("\"state\"")) {
                    throw new IOException("no redrive has begun: " + status.body());
                }
                return true;
            });
        }
    }

    private static void assertThatAllJobsAreRedriven(RetryingClient client) throws Exception {
        List<String> jobs = new ArrayList<>();
        for (int i = 0; i < SERVERS; i++) {
            jobs.add(answerJob(client, "+ACK"));
        }
        assertThat(jobs).containsExactlyInAnyOrder("job 0", "job 1", "job 2");
        awaitState(client, "JOBS", "messages", 0);
        awaitState(client, "DEAD", "messages", 0);
    }

    private static String answerJob(RetryingClient client, String ack) throws Exception {
        Answer job = client.request(List.of(new Request("$JS.API.CONSUMER.MSG.NEXT.JOBS.worker", PULL)))
                .get(0);
        client.request(List.of(new Request(job.replyTo(), ack)));
        return job.body();
    }

    private static void awaitState(RetryingClient client, String stream, String field, long expected) throws Exception {
        eventually(() -> {
            JsonNode state = client.api("STREAM.INFO." + stream, "").path("state");
            if (state.path(field).asLong() != expected) {
                throw new IOException(field + " of " + stream + " is not " + expected + ": " + state);
            }
            return true;
        });
    }

    private void startLoad() throws Exception {
        for (int i = 0; i < PUBLISHERS; i++) {
            int publisher = i;
            load.add(clients.submit(() -> {
                try (RetryingClient client = new RetryingClient(servers, publisher)) {
                    for (int number = 0; loaded; number++) {
                        String text = publisher + "-" + number;
                        acknowledged.put(text, client.publish("orders", text));
                    }
                }
                return null;
            }));
        }
        load.add(clients.submit(() -> {
            try (RetryingClient client = new RetryingClient(servers, PUBLISHERS)) {
                while (loaded) {
                    consume(client);
                }
            }
            return null;
        }));
        awaitProgress();
    }

    private void consume(RetryingClient client) throws Exception {
        int count = Math.max(1, Math.min(BATCH, acknowledged.size() - consumed.size()));
        Request pull = new Request("$JS.API.CONSUMER.MSG.NEXT.ORDERS.worker", PULL);
        List<Answer> messages = client.request(Collections.nCopies(count, pull));
        messages.forEach(message -> consumed.add(message.body()));
        List<Request> acks = messages.stream()
                .map(message -> new Request(message.replyTo(), "+ACK"))
                .toList();
        try {
            client.once(acks);
        } catch (IOException unconfirmed) {
            // A killed leader may not have logged the delivery. Its successor confirms no ack before it has redelivered
            // the message, which takes another pull.
        }
    }

    private void awaitProgress() throws Exception {
        int published = acknowledged.size() + MESSAGES_PER_STEP;
        int received = consumed.size() + MESSAGES_PER_STEP;
        eventually(() -> {
            for (Future<?> client : load) {
                if (client.isDone()) {
                    client.get();
                }
            }
            if (acknowledged.size() < published || consumed.size() < received) {
                throw new IOException("the load stands still at " + acknowledged.size() + " published and "
                        + consumed.size() + " consumed");
            }
            return true;
        });
    }

    private void consumeRest(RetryingClient client) throws Exception {
        while (!consumed.containsAll(acknowledged.keySet())) {
            consume(client);
        }
    }

    /** Only the leader answers for a stream, so this is how a client reads the replica of each server. */
    private static void makeLeader(RetryingClient client, String stream, String server) throws Exception {
        eventually(() -> {
            String leader = client.api("STREAM.INFO." + stream, "")
                    .at("/cluster/leader")
                    .asString("");
            if (!leader.equals(server)) {
                client.request(List.of(new Request(
                        "$JS.API.STREAM.LEADER.STEPDOWN." + stream,
                        "{\"placement\":{\"preferred\":\"" + server + "\"}}")));
                throw new IOException("the leader is " + leader + ", not " + server);
            }
            return true;
        });
    }

    private Map<String, Long> stored(RetryingClient client) throws Exception {
        JsonNode state = client.api("STREAM.INFO.ORDERS", "").path("state");
        assertThat(state.path("messages").asInt())
                .as("each message once: %s", state)
                .isEqualTo(acknowledged.size());
        Map<String, Long> stored = new TreeMap<>();
        long last = state.path("last_seq").asLong();
        for (long first = 1; first <= last; first += BATCH) {
            List<Request> gets = LongStream.rangeClosed(first, Math.min(last, first + BATCH - 1))
                    .mapToObj(sequence -> new Request("$JS.API.STREAM.MSG.GET.ORDERS", "{\"seq\":" + sequence + "}"))
                    .toList();
            eventually(() -> read(client.request(gets), stored));
        }
        return stored;
    }

    private static Map<String, Long> read(List<Answer> answers, Map<String, Long> stored) throws IOException {
        for (Answer answer : answers) {
            JsonNode message = JsonMapper.shared().readTree(answer.body()).path("message");
            if (message.isMissingNode()) {
                throw new IOException("a stored message cannot be read: " + answer.body());
            }
            byte[] text = Base64.getDecoder().decode(message.path("data").asString());
            stored.put(new String(text, UTF_8), message.path("seq").asLong());
        }
        return stored;
    }
}
