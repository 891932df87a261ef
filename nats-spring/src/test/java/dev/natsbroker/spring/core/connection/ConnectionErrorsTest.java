package dev.natsbroker.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.Statistics;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ConnectionErrorsTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(DefaultNatsConnectionFactory.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final ConnectionErrors errors = new ConnectionErrors("default", null, dropped -> {}, (source, error) -> {});
    private Status status = Status.RECONNECTING;
    private long reconnects;

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        errors.connectionEstablished();
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
    }

    private Connection connection() {
        Statistics statistics = (Statistics) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Statistics.class},
                (proxy, method, arguments) -> reconnects);
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> method.getName().equals("getStatus") ? status : statistics);
    }

    private List<String> warnings() {
        return lines.list.stream()
                .filter(line -> line.getLevel() == Level.WARN)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void shouldTellEachReasonOnceInAnOutage() {
        // when
        for (int attempt = 0; attempt < 5; attempt++) {
            errors.exceptionOccurred(connection(), new ConnectException("refused"));
            errors.exceptionOccurred(connection(), new IOException("silence"));
        }
        assertThat(warnings()).hasSize(2);

        // then in the next outage again
        reconnects++;
        errors.exceptionOccurred(connection(), new ConnectException("refused"));
        assertThat(warnings()).hasSize(3);
    }

    @Test
    void shouldTellAllThatHappensWhileConnected() {
        status = Status.CONNECTED;
        errors.exceptionOccurred(connection(), new IOException("broken"));
        errors.exceptionOccurred(connection(), new IOException("broken"));
        assertThat(warnings()).hasSize(2);
    }

    @Test
    void shouldHidePasswords() {
        errors.exceptionOccurred(connection(), new IOException("Cannot reach nats://alice:s3cret@example.org:4222"));
        errors.errorOccurred(connection(), "no nats://alice:s3cret@example.org");
        assertThat(warnings())
                .hasSize(2)
                .allSatisfy(line -> assertThat(line)
                        .contains("nats://example.org")
                        .doesNotContain("s3cret")
                        .doesNotContain("alice"));
    }
}
