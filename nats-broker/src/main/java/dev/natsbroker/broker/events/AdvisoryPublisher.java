package dev.natsbroker.broker.events;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes advisories of one account, if they have a subscriber. Owned by the thread of its publisher. */
public final class AdvisoryPublisher {
    private static final byte[] NO_HEADERS = {};

    private final Publisher publisher;
    private final OutboundMessage outbound;
    private final BrokerClock clock;
    private final Supplier<String> ids;
    private final @Nullable String domain;

    /**
     * Creates a publisher of advisories on top of {@code publisher}.
     *
     * @param ids generates unique IDs
     * @param domain the JetStream domain, which each advisory names; null if there is none
     */
    public AdvisoryPublisher(
            Publisher publisher,
            OutboundMessage outbound,
            BrokerClock clock,
            Supplier<String> ids,
            @Nullable String domain) {
        this.publisher = publisher;
        this.outbound = outbound;
        this.clock = clock;
        this.ids = ids;
        this.domain = domain;
    }

    /** Whether {@code subject} has a subscriber; check this before building an expensive advisory. */
    public boolean isWanted(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        return publisher.hasInterest(bytes, 0, bytes.length);
    }

    /** Publishes {@code advisory}. */
    public void publish(Advisory advisory) {
        byte[] subject = advisory.subject().getBytes(StandardCharsets.UTF_8);
        if (publisher.hasInterest(subject, 0, subject.length)) {
            outbound.to(subject).body(NO_HEADERS, GoJson.compact(documentOf(advisory)));
            publisher.publish(outbound);
        }
    }

    private JsonObject documentOf(Advisory advisory) {
        return new JsonObject()
                .with("type", advisory.type())
                .with("id", ids.get())
                .with("timestamp", clock.now())
                .inline(advisory.members())
                .withNonNull("domain", domain);
    }
}
