package dev.natsbroker.broker.console;

import dev.natsbroker.broker.account.AccountTraffic.Count;
import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.monitoring.jetstream.LaneInquiry;
import dev.natsbroker.broker.monitoring.jetstream.StreamFigures;
import dev.natsbroker.broker.monitoring.pages.Accstatz;
import dev.natsbroker.broker.monitoring.pages.Accstatz.OfClients;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Reads what {@link History} keeps. Waits up to two seconds for the streams, so it is not called on a lane.
 *
 * <pre>
 * account    messages and bytes from clients, messages and bytes to clients
 * server     the same for all accounts, percent of a processor, resident bytes
 * stream     last sequence, bytes
 * consumer   messages to deliver, pending acks, deliveries
 * </pre>
 */
record HistorySource(BrokerView view, ProcessStats process) {

    /** What a sample is of. The names that do not apply are empty. */
    record Series(String account, String stream, String consumer) {
        static final Series SERVER = new Series("", "", "");
    }

    /** The server comes first, then its accounts, then the streams that it leads. */
    Map<Series, long[]> read() {
        Map<String, OfClients> accounts =
                new Accstatz(view).ofClients(view.accounts().all());
        Map<Series, long[]> values = new LinkedHashMap<>();
        values.put(Series.SERVER, ofServer(accounts.values()));
        accounts.forEach((name, traffic) -> values.put(
                new Series(name, "", ""),
                counters(traffic.received(), traffic.sent()).toArray()));
        JetStreamView jetStream = view.jetStream();
        if (jetStream != null) {
            new LaneInquiry()
                    .ask(JetStreamProblems.allStreams(jetStream.engine()), HistorySource::ofStream)
                    .forEach((stream, parts) -> parts.forEach((consumer, part) ->
                            values.put(new Series(stream.account().name(), stream.name(), consumer), part)));
        }
        return values;
    }

    private long[] ofServer(Collection<OfClients> accounts) {
        Count received = accounts.stream().map(OfClients::received).reduce(Count.NONE, Count::plus);
        Count sent = accounts.stream().map(OfClients::sent).reduce(Count.NONE, Count::plus);
        LongStream load = LongStream.of(Math.round(process.cpuPercent()), process.residentBytes());
        return LongStream.concat(counters(received, sent), load).toArray();
    }

    private static LongStream counters(Count received, Count sent) {
        return LongStream.of(received.messages(), received.bytes(), sent.messages(), sent.bytes());
    }

    /** By the consumer's name; the stream itself has the empty one. Called on the stream's lane. */
    private static Map<String, long[]> ofStream(StreamConsumers consumers) {
        StreamFigures stream = StreamFigures.of(consumers);
        Map<String, long[]> values = new LinkedHashMap<>();
        values.put("", new long[] {stream.lastSequence(), stream.bytes()});
        for (ConsumerEntry consumer : consumers.all()) {
            // Short-lived consumers would fill the history, which keeps each for an hour.
            if (consumer.config().isDurable()) {
                ConsumerInfo info = consumer.info(consumer.config());
                values.put(consumer.name(), new long[] {
                    info.numPending(), info.numAckPending(), info.delivered().consumerSeq()
                });
            }
        }
        return values;
    }
}
