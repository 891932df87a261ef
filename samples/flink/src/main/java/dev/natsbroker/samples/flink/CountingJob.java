package dev.natsbroker.samples.flink;

import io.nats.client.Options;
import io.synadia.flink.source.AckBehavior;
import io.synadia.flink.source.JetStreamSourceBuilder;
import io.synadia.flink.source.JetStreamSubjectConfiguration;
import java.time.Duration;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** For each order in the partitions of {@code ORDERS}, publishes to {@code counts} how many its customer has placed. */
public final class CountingJob {
    static final int PARTITIONS = 4;

    private CountingJob() {}

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.getExecutionEnvironment();
        flink.enableCheckpointing(Duration.ofSeconds(5).toMillis());
        define(flink, args.length > 0 ? args[0] : Options.DEFAULT_URL);
        flink.execute("Orders of each customer");
    }

    static void define(StreamExecutionEnvironment flink, String url) {
        Properties connection = new Properties();
        connection.setProperty("io.nats.client.url", url);
        // Otherwise the connector never reconnects, and the job runs on without reading.
        connection.setProperty("io.nats.client.reconnect.max", "-1");

        var orders = new JetStreamSourceBuilder<Count>()
                .connectionProperties(connection)
                .setSubjectConfigurations(IntStream.range(0, PARTITIONS)
                        .mapToObj(CountingJob::partition)
                        .toList())
                .sourceConverter(new Count.FromOrder())
                .build();

        flink.setParallelism(2)
                .fromSource(orders, WatermarkStrategy.noWatermarks(), "ORDERS")
                .keyBy(Count::customer)
                .reduce(Count::plus)
                .sinkTo(new CountSink(connection, "counts"));
    }

    /** Without acknowledgements the connector uses an ordered consumer, whose position is only in Flink's checkpoint. */
    private static JetStreamSubjectConfiguration partition(int number) {
        return JetStreamSubjectConfiguration.builder()
                .streamName("ORDERS-" + number)
                .subject("orders.>")
                .ackBehavior(AckBehavior.NoAck)
                .build();
    }
}
