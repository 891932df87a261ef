package dev.natsbroker.bench.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Appends to a stream that keeps everything. */
final class LedgerLoad implements Workload {
    private static final int PER_SECOND = 150;
    private static final int PAGE = 2_000;

    private final Publisher publisher = new Publisher("ledger");
    private final Repeater publishing = new Repeater();
    private final ManagedStream stream;

    LedgerLoad(List<Client> clients) {
        stream = ManagedStream.create(
                clients.get(0), "LEDGER", clients.size(), "'subjects':['ledger']," + Publisher.DUPLICATE_WINDOW);
        publishing.start(clients, PER_SECOND, publisher::publish);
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
        // A message that is still under way may be stored between two readings, so all read up to the same one.
        long last = Patience.retry("a last message", () -> publisher.publishAndWait(stream.client()));
        Map<String, List<Stored>> replicas = new TreeMap<>();
        servers.forEach(server -> replicas.put(server, read(server, last)));
        return LedgerCheck.violations(publisher.sent(), acknowledged, replicas);
    }

    private List<Stored> read(String server, long last) {
        List<Stored> all = new ArrayList<>();
        for (long next = 1; next <= last; next += PAGE) {
            long first = next;
            all.addAll(stream.readFrom(
                    server, () -> new StreamReader(stream).read(first, Math.min(last, first + PAGE - 1))));
        }
        return all;
    }

    @Override
    public String summary() {
        return publisher.acknowledged().size() + " messages acknowledged of "
                + publisher.sent().size() + " sent";
    }
}
