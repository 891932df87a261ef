package dev.natsbroker.bench.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Appends to a stream that retains all messages. */
final class LedgerLoad implements Workload {
    static final int PER_SECOND = 150;

    private static final int USUAL_BYTES = 300;
    private static final int PAGE_MESSAGES_MAX = 2_000;
    private static final int PAGE_BYTES_MAX = 8 << 20;

    private final Padding padding;
    private final Publisher publisher;
    private final Repeater publishing = new Repeater();
    private final ManagedStream stream;

    LedgerLoad(List<Client> clients, Padding padding) {
        this.padding = padding;
        publisher = new Publisher("ledger", padding);
        stream = ManagedStream.create(
                clients.get(0), "LEDGER", clients.size(), "'subjects':['ledger']," + Publisher.DUPLICATE_WINDOW);
        publishing.start(clients, PER_SECOND, publisher::publish);
    }

    /** The approximate write rate. */
    long bytesPerSecond() {
        return (long) PER_SECOND * Math.max(padding.bytes(), USUAL_BYTES);
    }

    AckGaps gaps() {
        return publisher.gaps();
    }

    @Override
    public ManagedStream stream() {
        return stream;
    }

    @Override
    public void stop() {
        publishing.stop();
    }

    @Override
    public List<String> check(List<String> servers) {
        List<Stored> acknowledged = publisher.acknowledged();
        // A message in flight may be stored between two reads, so all replicas are read up to the same message.
        long last = Patience.retry("a last message", () -> publisher.publishAndWait(stream.client()));
        Map<String, List<Stored>> replicas = new TreeMap<>();
        servers.forEach(server -> replicas.put(server, read(server, last)));
        return LedgerCheck.violations(publisher.sent(), acknowledged, replicas);
    }

    private List<Stored> read(String server, long last) {
        List<Stored> all = new ArrayList<>();
        int page = Math.min(PAGE_MESSAGES_MAX, PAGE_BYTES_MAX / Math.max(1, padding.bytes()));
        for (long next = 1; next <= last; next += page) {
            long first = next;
            long end = Math.min(last, first + page - 1);
            for (Stored message : stream.readFrom(server, () -> new StreamReader(stream).read(first, end))) {
                all.add(new Stored(message.sequence(), padding.remove(message.text())));
            }
        }
        return all;
    }

    @Override
    public String summary() {
        return publisher.acknowledged().size() + " messages acknowledged of "
                + publisher.sent().size() + " sent";
    }
}
