package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.io.ByteArrayOutputStream;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * The timestamps in the positions of sources, which streams and their backups have since 0.7.0. DIARY was backed up and created again, so only the
 * stored ranges tell DIARY_COPY that it has the messages of that backup. The backup of DIARY_COPY has no message, only the position. ALL_DESKS has so
 * many sources that the headers of its last copies stand in for their positions.
 */
record RecordedPositions(StoreContents client) {
    private static final int DESKS = 17;

    void create(int replicas) throws Exception {
        client.createStream("BACKUPS", replicas, "\"subjects\":[\"backups.>\"]");
        client.createStream("DIARY", replicas, "\"subjects\":[\"diary\"]");
        client.createStream("DIARY_COPY", replicas, "\"sources\":[{\"name\":\"DIARY\"}]");
        assertThatItIsCopied("diary", "DIARY_COPY", 1);
        assertThatItIsCopied("diary", "DIARY_COPY", 2);
        client.api("STREAM.PURGE.DIARY_COPY", "");
        backUp("DIARY");
        backUp("DIARY_COPY");
        client.api("STREAM.DELETE.DIARY", "");
        client.createStream("DIARY", replicas, "\"subjects\":[\"diary\"]");

        client.createStream("DESKS", replicas, "\"subjects\":[\"desks.*\"]");
        String sources = IntStream.range(0, DESKS)
                .mapToObj(desk -> "{\"name\":\"DESKS\",\"filter_subject\":\"desks." + desk + "\"}")
                .collect(joining(","));
        client.createStream("ALL_DESKS", replicas, "\"sources\":[" + sources + "]");
    }

    void write(int half) throws Exception {
        assertThatItIsCopied("diary", "DIARY_COPY", half + 3);
        assertThatItIsCopied("desks.0", "ALL_DESKS", half + 1);
    }

    void assertThatWorkContinues() throws Exception {
        write(2);
        restore("DIARY");
        String payload = assertThatItIsCopied("diary", "DIARY_COPY", 6);
        restore("DIARY_COPY");
        assertThatLastIs(payload, "DIARY_COPY", 3);
    }

    private String assertThatItIsCopied(String subject, String copy, long sequence) throws Exception {
        String payload = "number " + sequence;
        publish(subject, payload.getBytes(UTF_8));
        assertThatLastIs(payload, copy, sequence);
        return payload;
    }

    private void assertThatLastIs(String payload, String stream, long sequence) throws Exception {
        client.await("STREAM.INFO." + stream, "/state/last_seq", sequence);
        assertThat(client.api("STREAM.MSG.GET." + stream, "{\"seq\":" + sequence + "}")
                        .at("/message/data")
                        .binaryValue())
                .asString(UTF_8)
                .isEqualTo(payload);
    }

    /** Keeps the backup in the stream BACKUPS, so that it is recorded with the store. */
    private void backUp(String stream) throws Exception {
        Connection connection = client.connection();
        Subscription inbox = connection.subscribe(connection.createInbox());
        JsonNode answer =
                client.api("STREAM.SNAPSHOT." + stream, "{\"deliver_subject\":\"" + inbox.getSubject() + "\"}");
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        for (Message chunk = inbox.nextMessage(Await.LIMIT);
                chunk.getData().length > 0;
                chunk = inbox.nextMessage(Await.LIMIT)) {
            archive.writeBytes(chunk.getData());
            if (chunk.getReplyTo() != null) {
                connection.publish(chunk.getReplyTo(), new byte[0]);
            }
        }
        String request = "{\"config\":%s,\"state\":%s}".formatted(answer.path("config"), answer.path("state"));
        publish("backups.request." + stream, request.getBytes(UTF_8));
        publish("backups.archive." + stream, archive.toByteArray());
    }

    private void restore(String stream) throws Exception {
        client.api("STREAM.DELETE." + stream, "");
        String subject = client.api("STREAM.RESTORE." + stream, new String(kept("request." + stream), UTF_8))
                .path("deliver_subject")
                .asString();
        client.connection().request(subject, kept("archive." + stream), Await.LIMIT);
        assertThat(client.connection()
                        .request(subject, new byte[0], Await.LIMIT)
                        .getData())
                .asString(UTF_8)
                .doesNotContain("\"error\"");
        client.api("STREAM.INFO." + stream, ""); // waits for the leader
    }

    private byte[] kept(String part) throws Exception {
        return client.api("STREAM.MSG.GET.BACKUPS", "{\"last_by_subj\":\"backups." + part + "\"}")
                .at("/message/data")
                .binaryValue();
    }

    private void publish(String subject, byte[] payload) throws Exception {
        client.connection().jetStream().publish(subject, payload);
    }
}
