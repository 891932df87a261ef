package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Two instances of a {@link Feed} on one stream. Checks what {@link LedgerCheck} does, that each instance's messages are stored in the order of
 * its calls, and that each acknowledged message has reached a listener.
 */
final class FeedLoad implements Workload {
    private static final int INSTANCES = 2;
    private static final int BURSTS_PER_SECOND = 1;

    private final ManagedStream stream;
    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();
    private final List<Feed> feeds = new ArrayList<>();
    private final Repeater publishing = new Repeater();

    FeedLoad(List<Client> clients) {
        stream = ManagedStream.create(
                clients.get(0), Feed.STREAM, 3, "'subjects':['" + Feed.SUBJECT + "']," + Publisher.DUPLICATE_WINDOW);
        for (Client client : clients.subList(0, INSTANCES)) {
            String url = client.connection().getOptions().getServers().get(0).toString();
            ConfigurableApplicationContext application = Feed.start(url, "feed" + feeds.size());
            Feed feed = application.getBean(Feed.class);
            applications.add(application);
            feeds.add(feed);
            publishing.start(List.of(client), BURSTS_PER_SECOND, unused -> feed.publishBurst());
        }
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
        long last = Patience.retry("the acknowledgement of the whole feed", this::lastIfAllAcknowledged);
        applications.forEach(ConfigurableApplicationContext::close);
        Map<String, List<Stored>> replicas = new TreeMap<>();
        servers.forEach(server ->
                replicas.put(server, stream.readFrom(server, () -> new StreamReader(stream).read(1, last))));

        List<Stored> acknowledged = List.copyOf(all(Feed::acknowledged));
        List<String> found = new ArrayList<>(LedgerCheck.violations(all(Feed::sent), acknowledged, replicas));
        feeds.forEach(feed -> found.addAll(LedgerCheck.outOfOrder(feed.acknowledged())));
        Set<String> received = all(Feed::received);
        acknowledged.stream()
                .filter(message -> !received.contains(message.text()))
                .forEach(message ->
                        found.add(message.text() + " at " + message.sequence() + " has reached no listener"));
        return found;
    }

    private long lastIfAllAcknowledged() throws IOException {
        long last = stream.info().path("state").path("last_seq").asLong();
        long floor = stream.client()
                .call("CONSUMER.INFO." + Feed.STREAM + ".readers", "")
                .path("ack_floor")
                .path("stream_seq")
                .asLong();
        if (floor < last) {
            throw new IOException("the listeners are at " + floor + " of " + last);
        }
        return last;
    }

    private <T> Set<T> all(Function<Feed, Collection<T>> part) {
        Set<T> all = new HashSet<>();
        feeds.stream().map(part).forEach(all::addAll);
        return all;
    }

    @Override
    public String summary() {
        return all(Feed::acknowledged).size() + " messages acknowledged of "
                + all(Feed::sent).size() + " sent, " + all(Feed::received).size() + " received";
    }
}
