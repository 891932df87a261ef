package dev.natsbroker.spring.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Comparator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.OverridingClassLoader;

@Tag("full")
class InternalsTest {
    @ParameterizedTest
    @CsvSource({
        "core.DefaultNatsConnectionFactory, io.nats.client.impl.NatsJetStreamMessage, jnats",
        "core.DefaultNatsConnectionFactory, org.springframework.security.core.context.GlobalSecurityContextHolderStrategy, spring-security-core",
        "reactive.PublishCalls, reactor.core.publisher.LambdaMonoSubscriber, reactor-core",
        "reactive.PublishCalls, reactor.core.publisher.FluxOnErrorResume$ResumeSubscriber, reactor-core",
        "cache.NatsCacheManager, org.springframework.cache.interceptor.SimpleKey, spring-context"
    })
    void shouldCreateNoBeanWhoseLibraryLacksAClass(String bean, String missing, String library) throws Exception {
        // given
        ClassLoader without = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.equals(missing)) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }

            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith("dev.natsbroker.") || name.startsWith("io.nats.");
            }
        };
        Constructor<?> longest = Arrays.stream(
                        without.loadClass("dev.natsbroker.spring." + bean).getDeclaredConstructors())
                .max(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        longest.setAccessible(true);

        // when, then
        assertThatThrownBy(() -> longest.newInstance(new Object[longest.getParameterCount()]))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll(":" + library + ",", missing.substring(missing.lastIndexOf('.') + 1));
    }
}
