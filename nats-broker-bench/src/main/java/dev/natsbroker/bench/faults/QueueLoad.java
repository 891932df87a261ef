package dev.natsbroker.bench.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Message;
import io.nats.client.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;

/** Fills a work queue with three replicas, and drains it with workers that wait for their acks to be confirmed. */
final class QueueLoad implements Workload {
    private static final int PER_SECOND = 30;
    private static final int BATCH = 10;
    /** One in this many deliveries is not acknowledged, so that every fault coincides with pending redeliveries. */
    private static final int IGNORED_ONE_OF = 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Publisher publisher = new Publisher("job", Padding.NONE);
    private final Repeater publishing = new Repeater();
    private final Repeater working = new Repeater();
    private final QueueCheck check = new QueueCheck();
    private final AtomicLong deliveries = new AtomicLong();
    private final ManagedStream stream;

    QueueLoad(List<Client> clients) {
        stream = ManagedStream.create(
                clients.get(0), "JOBS", 3, "'subjects':['job'],'retention':'workqueue'," + Publisher.DUPLICATE_WINDOW);
        String consumer = "{'durable_name':'workers','ack_policy':'explicit','ack_wait':" + TIMEOUT.toNanos() + "}";
        Patience.retry(
                "the consumer",
                () -> stream.client()
                        .call("CONSUMER.CREATE.JOBS.workers", "{'stream_name':'JOBS','config':" + consumer + "}"));
        publishing.start(clients, PER_SECOND, publisher::publish);
        working.start(clients, PER_SECOND, this::work);
    }

    /** Each pull request has its own inbox, which identifies when a delivery was requested. */
    private void work(Client client) throws IOException {
        try {
            Subscription inbox =
                    client.connection().subscribe(client.connection().createInbox());
            try {
                pull(client, inbox);
            } finally {
                inbox.unsubscribe();
            }
        } catch (IllegalStateException disconnected) {
            throw new IOException(disconnected);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pull(Client client, Subscription inbox) throws InterruptedException {
        long pulled = System.nanoTime();
        String request = "{\"batch\":" + BATCH + ",\"expires\":500000000}";
        client.connection()
                .publish("$JS.API.CONSUMER.MSG.NEXT.JOBS.workers", inbox.getSubject(), request.getBytes(UTF_8));
        for (int i = 0; i < BATCH; i++) {
            Message message = inbox.nextMessage(TIMEOUT);
            if (message == null || !message.isJetStream()) {
                return;
            }
            String job = new String(message.getData(), UTF_8);
            check.delivered(job, pulled);
            if (deliveries.incrementAndGet() % IGNORED_ONE_OF != 0) {
                client.send(message.getReplyTo(), null, "+ACK", TIMEOUT)
                        .thenRun(() -> check.confirmed(job, System.nanoTime()));
            }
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

    /** The workers keep running: a replica that has retained a confirmed job either delivers it or never becomes empty. */
    @Override
    public List<String> check(List<String> servers) {
        List<Stored> acknowledged = publisher.acknowledged();
        servers.forEach(server -> stream.readFrom(server, this::requireEmpty));
        working.stop();
        return check.violations(publisher.sent(), acknowledged);
    }

    private JsonNode requireEmpty() throws IOException {
        JsonNode state = stream.info().path("state");
        if (state.path("messages").asLong() > 0) {
            throw new IOException(
                    "jobs are left: " + state + ", for " + stream.client().call("CONSUMER.INFO.JOBS.workers", ""));
        }
        return state;
    }

    @Override
    public String summary() {
        return publisher.acknowledged().size() + " jobs acknowledged, " + deliveries + " deliveries, "
                + check.confirmedCount() + " confirmed";
    }
}
