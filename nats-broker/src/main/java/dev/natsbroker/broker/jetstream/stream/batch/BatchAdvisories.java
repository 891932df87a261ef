package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.message.Publisher;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Publishes advisories for abandoned batches. Owned by the lane. */
final class BatchAdvisories {
    private static final byte[] NO_HEADERS = {};

    private final StreamContext context;
    private final byte[] subject;

    BatchAdvisories(StreamContext context) {
        this.context = context;
        this.subject = ("$JS.EVENT.ADVISORY.STREAM.BATCH_ABANDONED."
                        + context.config().name())
                .getBytes(StandardCharsets.UTF_8);
    }

    void abandoned(String batch, AtomicBatch.Abandoned reason) {
        publish(context.host().publisher(), null, batch, reason);
        Publisher system = context.host().systemPublisher();
        if (system != null) {
            publish(system, context.host().account(), batch, reason);
        }
    }

    /** @param account included for the system account only */
    private void publish(Publisher publisher, @Nullable String account, String batch, AtomicBatch.Abandoned reason) {
        StreamHost host = context.host();
        if (!publisher.hasInterest(subject, 0, subject.length)) {
            return;
        }
        JsonObject advisory = new JsonObject()
                .with("type", "io.nats.jetstream.advisory.v1.stream_batch_abandoned")
                .with("id", new Nuid(context.services().random()).next())
                .with("timestamp", context.services().clock().now())
                .withNonNull("account", account)
                .with("stream", context.config().name())
                .withNonNull("domain", host.domain())
                .with("batch", batch)
                .with("reason", reason.reason());
        publisher.publish(host.outbound().to(subject).body(NO_HEADERS, GoJson.compact(advisory)));
    }
}
