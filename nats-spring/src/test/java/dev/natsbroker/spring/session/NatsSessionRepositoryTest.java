package dev.natsbroker.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.MessageInfo;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class NatsSessionRepositoryTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final String bucket = "sessions-" + UUID.randomUUID();
    private final NatsSessionRepository sessions = repository(Duration.ofMinutes(30));

    private NatsSessionRepository repository(Duration timeout) {
        return new NatsSessionRepository(
                new KeyValueTemplate(nats.connectionFactory(), new PayloadConverters()), bucket, timeout);
    }

    private NatsSession find(String id) {
        return Objects.requireNonNull(sessions.findById(id));
    }

    private NatsSession saved() {
        NatsSession session = sessions.createSession();
        session.setAttribute("user", "alice");
        sessions.save(session);
        return session;
    }

    private @Nullable String timeToLive(String id) throws Exception {
        MessageInfo message =
                nats.connect().jetStreamManagement().getLastMessage("KV_" + bucket, "$KV." + bucket + "." + id);
        return message.getHeaders() == null ? null : message.getHeaders().getFirst("Nats-TTL");
    }

    /** An attribute that lets another request run once, right after its session has been read from the bucket. */
    private static final class Interleaving implements Serializable {
        private static final long serialVersionUID = 1L;
        static final AtomicReference<@Nullable Runnable> next = new AtomicReference<>();

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            Runnable request = next.getAndSet(null);
            if (request != null) {
                request.run();
            }
        }
    }

    private NatsSession interleaved() {
        NatsSession session = sessions.createSession();
        session.setAttribute("interleaving", new Interleaving());
        sessions.save(session);
        return session;
    }

    @Test
    void shouldKeepSessionsAsLongAsTheyAreUsed() throws Exception {
        // given
        NatsSession session = saved();

        // then
        NatsSession found = find(session.getId());
        assertThat(found.<String>getAttribute("user")).isEqualTo("alice");
        assertThat(found.getMaxInactiveInterval()).hasMinutes(30);
        assertThat(timeToLive(session.getId())).isIn("1800", "1800s", "30m0s");

        // when it was not used for too long, though the server still has it
        session = sessions.createSession();
        session.setLastAccessedTime(Instant.now().minusSeconds(1801));
        sessions.save(session);

        // then
        assertThat(sessions.findById(session.getId())).isNull();
    }

    @Test
    void shouldJoinTheChangesOfRequestsAtTheSameTime() {
        // given
        String id = saved().getId();
        NatsSession one = find(id);
        NatsSession other = find(id);

        // when
        one.setAttribute("cart", "tea");
        other.removeAttribute("user");
        sessions.save(one);
        sessions.save(other);

        // then
        assertThat(find(id).getAttributeNames()).containsExactly("cart");
    }

    @Test
    void shouldKeepTheIntervalThatAnotherRequestHasSet() throws Exception {
        // given
        String id = saved().getId();
        NatsSession one = find(id);
        NatsSession other = find(id);

        // when
        one.setMaxInactiveInterval(Duration.ofHours(8));
        sessions.save(one);
        other.setAttribute("cart", "tea");
        sessions.save(other);

        // then
        assertThat(find(id).getMaxInactiveInterval()).hasHours(8);
        assertThat(find(id).getAttributeNames()).contains("cart");
        assertThat(timeToLive(id)).isIn("28800", "28800s", "8h0m0s");

        // when the first one saves again, after a later change
        other.setMaxInactiveInterval(Duration.ofSeconds(-1));
        sessions.save(other);
        sessions.save(one);

        // then
        assertThat(find(id).getMaxInactiveInterval()).isNegative();
        assertThat(timeToLive(id)).isNull();
    }

    @Test
    void shouldMoveWhatIsSavedWhileTheIdChanges() {
        // given
        NatsSession session = interleaved();
        NatsSession other = find(session.getId());
        other.setAttribute("cart", "tea");
        other.setMaxInactiveInterval(Duration.ofHours(8));

        // when
        String after = session.changeSessionId();
        Interleaving.next.set(() -> sessions.save(other));
        sessions.save(session);

        // then
        assertThat(find(after).getAttributeNames()).contains("cart");
        assertThat(find(after).getMaxInactiveInterval()).hasHours(8);
        assertThat(sessions.findById(other.getId())).isNull();
    }

    @Test
    void shouldNotMoveASessionThatIsDeletedWhileTheIdChanges() {
        NatsSession session = interleaved();
        String before = session.getId();
        String after = session.changeSessionId();

        Interleaving.next.set(() -> sessions.deleteById(before));
        sessions.save(session);

        assertThat(sessions.findById(after)).isNull();
    }

    @Test
    void shouldNotDeleteAnExpiredSessionThatHasJustBeenProlonged() {
        // given
        NatsSession running = sessions.createSession();
        running.setAttribute("interleaving", new Interleaving());
        running.setLastAccessedTime(Instant.now().minusSeconds(1801));
        sessions.save(running);
        running.setMaxInactiveInterval(Duration.ofHours(8));

        // when
        Interleaving.next.set(() -> sessions.save(running));

        // then
        assertThat(sessions.findById(running.getId())).isNotNull();
    }

    @Test
    void shouldMoveASessionToItsNewId() {
        NatsSession session = find(saved().getId());
        String before = session.getId();
        String after = session.changeSessionId();
        sessions.save(session);
        session.setAttribute("cart", "tea");
        sessions.save(session);

        assertThat(sessions.findById(before)).isNull();
        assertThat(find(after).getAttributeNames()).containsExactlyInAnyOrder("user", "cart");
    }

    @Test
    void shouldNotBringBackADeletedSession() {
        NatsSession session = saved();
        NatsSession late = find(session.getId());
        sessions.deleteById(session.getId());

        late.setAttribute("cart", "tea");
        sessions.save(late);

        assertThat(sessions.findById(session.getId())).isNull();
    }

    @Test
    void shouldKnowNoSessionByAnIdThatIsNone() {
        assertThat(sessions.findById("before-there-is-a-bucket")).isNull();
        saved();
        for (String id : new String[] {"", "*", ">", "a b", "../x", "none"}) {
            assertThat(sessions.findById(id)).as(id).isNull();
            sessions.deleteById(id);
        }
    }

    @Test
    void shouldKeepSessionsWithoutEnd() {
        NatsSessionRepository endless = repository(Duration.ZERO);
        NatsSession session = endless.createSession();
        endless.save(session);
        NatsSession found = find(session.getId());
        found.setAttribute("user", "alice");
        endless.save(found);

        assertThat(find(session.getId()).getAttributeNames()).containsExactly("user");
    }

    @Test
    void shouldSayWhichAttributesCannotBeStored() {
        NatsSession session = sessions.createSession();
        session.setAttribute("thread", new Object());

        assertThatThrownBy(() -> sessions.save(session))
                .isInstanceOf(SessionAttributeException.class)
                .hasMessageContaining("[thread] must be Serializable");
    }
}
