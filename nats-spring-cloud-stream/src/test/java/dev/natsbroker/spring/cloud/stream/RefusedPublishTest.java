package dev.natsbroker.spring.cloud.stream;

import dev.natsbroker.spring.RefusedPublishContract;
import dev.natsbroker.spring.cloud.stream.binding.OutputUnavailableException;
import java.util.List;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessagingException;
import org.springframework.messaging.support.MessageBuilder;

/** An output that is unavailable makes its input deliver the message again, without counting an attempt. */
class RefusedPublishTest extends RefusedPublishContract {
    private MessageChannel output;

    @Override
    protected AutoCloseable start() {
        BinderFixture fixture = new BinderFixture(nats.broker());
        output = fixture.send("out");
        return fixture;
    }

    @Override
    protected List<Caller> callers() {
        return List.of(new Caller("binder", Fate.HANDED_BACK, this::send));
    }

    private Fate send(String subject) {
        try {
            output.send(MessageBuilder.withPayload(new byte[1])
                    .setHeader(BinderHeaders.TARGET_DESTINATION, subject)
                    .build());
            return Fate.STORED;
        } catch (OutputUnavailableException e) {
            return Fate.HANDED_BACK;
        } catch (MessagingException e) {
            return Fate.GIVEN_UP;
        }
    }
}
