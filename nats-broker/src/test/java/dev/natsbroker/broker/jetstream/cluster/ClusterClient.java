package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** A client that asks again while there is no leader. JSON is written with single quotes. */
record ClusterClient(ReplicatedCluster cluster, Connection connection) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** One attempt; a missing node if nobody answers. */
    JsonNode once(String subject, Headers headers, String body) {
        try {
            Message answer = connection.request(
                    subject, headers, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), TIMEOUT);
            return GoJson.tree(answer == null ? new byte[0] : answer.getData());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    JsonNode ask(String subject, Headers headers, String body) {
        return cluster.retry(() -> {
            JsonNode answer = once(subject, headers, body);
            if (answer.isMissingNode() || codeOf(answer) == 10008) {
                throw new IOException(subject + ": " + answer);
            }
            return answer;
        });
    }

    static int codeOf(JsonNode answer) {
        return answer.at("/error/err_code").asInt(0);
    }

    JsonNode api(String name, String body) {
        return ask("$JS.API." + name, new Headers(), body);
    }

    JsonNode ok(String name, String body) {
        JsonNode answer = api(name, body);
        assertThat(codeOf(answer)).as("%s: %s", name, answer).isZero();
        return answer;
    }

    static String config(String stream, int replicas, String more) {
        return "{'name':'%1$s','subjects':['%1$s.>'],'num_replicas':%2$d%3$s}"
                .formatted(stream, replicas, more.isEmpty() ? "" : "," + more);
    }

    JsonNode create(String stream, int replicas, String more) {
        return ok("STREAM.CREATE." + stream, config(stream, replicas, more));
    }

    JsonNode update(String stream, int replicas, String more) {
        return ok("STREAM.UPDATE." + stream, config(stream, replicas, more));
    }

    JsonNode consumer(String stream, String name) {
        return ok(
                "CONSUMER.CREATE." + stream + '.' + name,
                "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit','ack_wait':2000000000}}"
                        .formatted(stream, name));
    }

    /** The info of a stream that has a leader and is not moving. */
    JsonNode info(String stream) {
        return cluster.retry(() -> {
            JsonNode info = api("STREAM.INFO." + stream, "");
            if (!info.path("cluster").has("leader") || info.path("cluster").has("desired")) {
                throw new IOException(info.toString());
            }
            return info;
        });
    }

    String leaderOf(String stream) {
        return info(stream).at("/cluster/leader").asString();
    }

    Set<String> serversOf(String stream) {
        JsonNode servers = info(stream).path("cluster");
        Set<String> names = new TreeSet<>(Set.of(servers.path("leader").asString()));
        servers.path("replicas")
                .forEach(replica -> names.add(replica.path("name").asString()));
        return names;
    }

    void makeLeader(String stream, String server) {
        cluster.await(server + " leads " + stream, () -> {
            api("STREAM.LEADER.STEPDOWN." + stream, "{'placement':{'preferred':'" + server + "'}}");
            return leaderOf(stream).equals(server);
        });
    }

    /** Publishes a text that is its own message id. */
    JsonNode publish(String stream, String text) {
        return ask(stream + ".x", new Headers().add("Nats-Msg-Id", text), text);
    }

    /** Publishes {@link #texts}, each of which has to get the sequence of its number. */
    void publish(String stream, int from, int to) {
        for (int i = from; i <= to; i++) {
            JsonNode ack = publish(stream, "message-" + i);
            assertThat(ack.path("seq").asInt(0)).as("%s", ack).isEqualTo(i);
        }
    }

    static List<String> texts(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(i -> "message-" + i).toList();
    }

    /** What the leader holds. */
    List<String> contents(String stream) {
        List<String> texts = new ArrayList<>();
        JsonNode next = api("STREAM.MSG.GET." + stream, "{'seq':1,'next_by_subj':'>'}");
        while (next.has("message")) {
            texts.add(new String(
                    Base64.getDecoder().decode(next.at("/message/data").asString()), StandardCharsets.UTF_8));
            next = api(
                    "STREAM.MSG.GET." + stream,
                    "{'seq':" + (next.at("/message/seq").asLong() + 1) + ",'next_by_subj':'>'}");
        }
        assertThat(codeOf(next)).as("%s", next).isEqualTo(10037);
        return texts;
    }

    /** Pulls and acknowledges messages until the consumer's ack floor has reached a sequence; returns what came. */
    Set<String> consumeUpTo(String stream, String consumer, int sequence) {
        Set<String> texts = new LinkedHashSet<>();
        cluster.await("ack floor " + sequence, () -> {
            if (ok("CONSUMER.INFO." + stream + '.' + consumer, "")
                            .at("/ack_floor/stream_seq")
                            .asInt()
                    >= sequence) {
                return true;
            }
            Message message = pull(stream, consumer, "{\"no_wait\":true}").nextMessage(TIMEOUT);
            if (message != null && message.isJetStream() && message.metaData().streamSequence() <= sequence) {
                texts.add(new String(message.getData(), StandardCharsets.UTF_8));
                message.ackSync(Await.LIMIT);
            }
            return false;
        });
        return texts;
    }

    /** A stream's configuration and state as JSON, and its archive. */
    record Backup(JsonNode config, JsonNode state, ByteArrayOutputStream archive) {}

    Backup backUp(String stream) throws InterruptedException, IOException {
        Subscription pieces = connection.subscribe(connection.createInbox());
        JsonNode snapshot = ok("STREAM.SNAPSHOT." + stream, "{'deliver_subject':'" + pieces.getSubject() + "'}");
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        for (Message piece = pieces.nextMessage(Await.LIMIT);
                piece.getData().length > 0;
                piece = pieces.nextMessage(Await.LIMIT)) {
            archive.write(piece.getData());
        }
        return new Backup(snapshot.get("config"), snapshot.get("state"), archive);
    }

    void restore(String stream, Backup backup) throws InterruptedException {
        String to = ok("STREAM.RESTORE." + stream, "{'config':%s,'state':%s}".formatted(backup.config, backup.state))
                .path("deliver_subject")
                .asString();
        byte[] archive = backup.archive.toByteArray();
        int chunk = (int) connection.getMaxPayload();
        for (int at = 0; at < archive.length; at += chunk) {
            connection.request(to, Arrays.copyOfRange(archive, at, Math.min(archive.length, at + chunk)), Await.LIMIT);
        }
        connection.request(to, null, Await.LIMIT);
    }

    Subscription pull(String stream, String consumer, String request) {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish(
                "$JS.API.CONSUMER.MSG.NEXT." + stream + '.' + consumer,
                inbox.getSubject(),
                request.getBytes(StandardCharsets.UTF_8));
        return inbox;
    }
}
