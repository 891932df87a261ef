package dev.natsbroker.samples.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.util.Properties;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;

/**
 * Stores each count once. After a failure, Flink repeats the results since its last checkpoint. They get the same message ids, so the stream drops
 * them. The connector's own sink does not load on Flink 2.
 */
record CountSink(Properties connection, String subject) implements Sink<Count> {
    @Override
    public SinkWriter<Count> createWriter(WriterInitContext context) throws IOException {
        try {
            Connection nats = Nats.connect(new Options.Builder(connection).build());
            return new Writer(nats, nats.jetStream(), subject);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while connecting to NATS", e);
        }
    }

    @SuppressWarnings("try") // Flink closes it
    private record Writer(Connection nats, JetStream jetStream, String subject) implements SinkWriter<Count> {
        @Override
        public void write(Count count, Context context) throws IOException {
            Headers headers = new Headers().put(Count.KEY, count.customer()).put("Nats-Msg-Id", count.position());
            try {
                jetStream.publish(
                        subject, headers, Long.toString(count.orders()).getBytes(UTF_8));
            } catch (JetStreamApiException e) {
                throw new IOException("The stream of '" + subject + "' has refused " + count, e);
            }
        }

        /** Each write has waited for its acknowledgement. */
        @Override
        public void flush(boolean endOfInput) {}

        @Override
        public void close() throws InterruptedException {
            nats.close();
        }
    }
}
