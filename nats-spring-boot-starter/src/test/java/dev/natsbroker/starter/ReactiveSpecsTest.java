package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.reactive.ReactiveDelivery;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Mono;

/** The fluent form of the reactive templates, and their generic types. */
@Tag("full")
class ReactiveSpecsTest extends ReactiveFixture.OwnServer {
    private static final ParameterizedTypeReference<List<Line>> LINES = new ParameterizedTypeReference<>() {};
    private static final List<Line> ORDER = List.of(new Line("tea"));

    record Line(String item) {}

    @Test
    void shouldPublishToAStreamForEachSubscription() {
        start();
        var raw = subscribe(nats.receive("orders.de", null));

        Mono<PublishAck> publish = jetStream
                .to("orders.{country}", "de")
                .key("k")
                .header("Priority", "high")
                .messageId("one")
                .payload(ORDER, LINES)
                .publish();

        assertThat(publish.block(LIMIT)).returns(false, PublishAck::isDuplicate);
        assertThat(publish.block(LIMIT)).returns(true, PublishAck::isDuplicate);
        assertThat(raw.awaitCount(1).element().getHeaders().getFirst("Priority"))
                .isEqualTo("high");
        assertThat(jetStream
                        .consume("ORDERS", "billing", LINES)
                        .map(ReactiveDelivery::value)
                        .blockFirst(LIMIT))
                .isEqualTo(ORDER);
    }

    @Test
    void shouldFailOnlyTheSubscriptionOfAMessageThatIsRefused() {
        start();
        Mono<PublishAck> late =
                jetStream.to("orders.de").key("k").expectedLastSequence(7).publish();
        Mono<PublishAck> invalid =
                jetStream.to("orders.de").timeToLive(Duration.ZERO).publish();

        assertThat(subscribe(late).awaitFailure()).isInstanceOf(JetStreamException.class);
        assertThat(subscribe(invalid).awaitFailure()).hasMessageContaining("Time to live");
        assertThat(jetStream.to("orders.de").key("k").publish().block(LIMIT)).returns(1L, PublishAck::getSeqno);
    }

    @Test
    void shouldRequestAndSubscribeWithGenericTypes() {
        start();
        var published = subscribe(nats.subscribe("lines", null, LINES));
        subscribe(nats.receive("echo", null)
                .map(Message::getReplyTo)
                .flatMap(reply -> nats.to(reply).payload(ORDER).publish()));

        nats.to("lines").payload(ORDER, LINES).publish().block(LIMIT);

        assertThat(published.awaitCount(1)).containsExactly(ORDER);
        assertThat(nats.to("echo").timeout(LIMIT).request(LINES).block(LIMIT)).isEqualTo(ORDER);
    }
}
