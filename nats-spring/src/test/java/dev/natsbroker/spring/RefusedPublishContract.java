package dev.natsbroker.spring;

import static dev.natsbroker.spring.Wait.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.ErrorCodes;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All who publish to a stream agree on which of its errors may pass. Each module names its own callers. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class RefusedPublishContract {
    @RegisterExtension
    protected static final BrokerFixture nats = new BrokerFixture();

    /** What an error says about another attempt. */
    public enum Kind {
        /** It passes by itself. */
        BUSY,
        /** It may pass, for example when a full stream is read. */
        TEMPORARY,
        FINAL
    }

    /** What becomes of a message. */
    public enum Fate {
        STORED,
        /** The caller reports a failure that is worth another attempt. */
        HANDED_BACK,
        GIVEN_UP
    }

    /** A way to publish. */
    public interface Publishing {
        /** Publishes one message, and waits until its fate is known. */
        Fate to(String subject) throws Exception;
    }

    /** A way to publish, and what it does after a temporary error. */
    public record Caller(String name, Fate afterTemporaryError, Publishing publishing) {}

    /** Each gets a subject of its own, {@code refused.name.id}. */
    protected abstract List<Caller> callers();

    /** Starts the application. The stream REFUSED exists by then. */
    protected abstract AutoCloseable start() throws Exception;

    private final Set<String> stored = ConcurrentHashMap.newKeySet();
    private AutoCloseable application;

    /** The stream shows that the subjects have one, and leaves the answers to the test. */
    @BeforeAll
    void startApplication() throws Exception {
        nats.client()
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("REFUSED")
                        .subjects("refused.>")
                        .storageType(StorageType.Memory)
                        .maximumMessageSize(65_536)
                        .noAck(true)
                        .build());
        application = start();
    }

    @AfterAll
    void stopApplication() throws Exception {
        application.close();
    }

    /** Whether a message to the subject has been acknowledged. */
    protected final boolean isStored(String subject) {
        return stored.contains(subject);
    }

    @ParameterizedTest(name = "{3}: {2}")
    @CsvSource(textBlock = """
            429, 10167, BUSY, too many requests
            503, 10008, BUSY, the leader was deposed
            409, 10158, BUSY, the id is being replicated
            400, 10002, TEMPORARY, the account is full
            503, 10023, TEMPORARY, the server is full
            503, 10077, TEMPORARY, the stream is full
            400, 10164, TEMPORARY, the last sequence is being replicated
            409, 11002, TEMPORARY, a later message of the producer is stored
            409, 11003, TEMPORARY, the outcome is forgotten
            503, 10039, FINAL, the account has no JetStream
            503, 10076, FINAL, the server has no JetStream
            400, 10054, FINAL, the message is too large
            400, 10060, FINAL, another stream was expected
            400, 10070, FINAL, another last id was expected
            400, 10071, FINAL, another last sequence was expected
            400, 10097, FINAL, the headers are too large
            400, 10109, FINAL, the stream is sealed
            500, 10111, FINAL, the rollup is not allowed
            400, 10166, FINAL, the stream allows no TTL
            400, 19999, FINAL, an unknown error
            """)
    void shouldAgreeOnWhatIsTriedAgain(int status, int code, Kind kind, String description) throws Exception {
        // given
        String error =
                "{\"error\":{\"code\":%d,\"err_code\":%d,\"description\":\"%s\"},\"stream\":\"REFUSED\",\"seq\":0}"
                        .formatted(status, code, description);
        answerInPlaceOfTheStream("refused.*." + code, error, kind == Kind.FINAL);
        List<Caller> callers = callers();

        // when
        List<FutureTask<Fate>> fates = callers.stream()
                .map(caller -> new FutureTask<>(() -> caller.publishing().to("refused." + caller.name() + "." + code)))
                .toList();
        fates.forEach(NatsScheduler.system()::execute);

        // then
        for (int i = 0; i < callers.size(); i++) {
            Fate expected = switch (kind) {
                case BUSY -> Fate.STORED;
                case TEMPORARY -> callers.get(i).afterTemporaryError();
                case FINAL -> Fate.GIVEN_UP;
            };
            assertThat(fates.get(i).get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as(callers.get(i).name())
                    .isEqualTo(expected);
        }
        assertThat(ErrorCodes.isTemporary(status, code)).isEqualTo(kind != Kind.FINAL);
    }

    /** Refuses the first message to each subject, or all of them. */
    private void answerInPlaceOfTheStream(String subjects, String error, boolean refusesAll) throws Exception {
        Connection connection = nats.client();
        Set<String> seen = new HashSet<>();
        Dispatcher stream = connection.createDispatcher(message -> {
            if (seen.add(message.getSubject()) || refusesAll) {
                connection.publish(message.getReplyTo(), error.getBytes(UTF_8));
            } else {
                stored.add(message.getSubject());
                connection.publish(message.getReplyTo(), "{\"stream\":\"REFUSED\",\"seq\":1}".getBytes(UTF_8));
            }
        });
        stream.subscribe(subjects);
        connection.flush(LIMIT);
    }
}
