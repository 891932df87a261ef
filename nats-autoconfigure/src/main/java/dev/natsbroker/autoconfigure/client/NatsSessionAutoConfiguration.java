package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.session.NatsSessionRepository;
import java.time.Duration;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;

/**
 * Auto-configuration for web sessions in NATS, for applications that use Spring Session and have no other session store.
 *
 * @since 0.2.0
 */
@AutoConfiguration(
        after = NatsAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.session.data.redis.autoconfigure.SessionDataRedisAutoConfiguration",
            "org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration"
        },
        beforeName = "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration")
// Ordered after all other session stores, including unknown ones, so that an application that has another store keeps
// it.
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({SessionRepository.class, SessionTimeout.class, KeyValueOperations.class})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(KeyValueOperations.class)
@ConditionalOnMissingBean(SessionRepository.class)
@ConditionalOnBooleanProperty(name = "nats.session.enabled", matchIfMissing = true)
@Import(SpringHttpSessionConfiguration.class)
public final class NatsSessionAutoConfiguration {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(30);

    @Bean
    NatsSessionRepository sessionRepository(
            KeyValueOperations keyValue,
            NatsProperties properties,
            ObjectProvider<SessionTimeout> configured,
            Environment environment) {
        SessionTimeout timeout = configured.getIfAvailable();
        Duration limit = Objects.requireNonNullElse(timeout == null ? null : timeout.getTimeout(), DEFAULT_TIMEOUT);
        SessionStoreProperties session = properties.getSession();
        if (session.isBucketChosen()) {
            return new NatsSessionRepository(keyValue, session.getBucket(), limit);
        }
        String name = environment.getProperty("spring.application.name", "");
        if (name.isBlank()) {
            throw new IllegalStateException(
                    "spring.application.name is not set, so a login at another application would"
                            + " be valid in this one; set it, or name a bucket with nats.session.bucket");
        }
        return NatsSessionRepository.ofApplication(keyValue, name, limit);
    }
}
