package dev.natsbroker.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.OverridingClassLoader;
import org.springframework.util.ReflectionUtils;

/** The check for aborted transactions calls PostgreSQL's driver by reflection. */
class UnknownDriverTest {
    private static @Nullable Object arePossibleWithout(String hidden) throws Exception {
        ClassLoader loader = new OverridingClassLoader(UnknownDriverTest.class.getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(AbortedTransactions.class.getPackageName());
            }

            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.matches(hidden)) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        return ReflectionUtils.invokeMethod(
                loader.loadClass(AbortedTransactions.class.getName()).getMethod("arePossible"), null);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"org\\.(postgresql|mariadb).*|com\\.mysql.*", "org\\.springframework\\.(jdbc|transaction).*"})
    void shouldCheckNothingWithoutTheLibraries(String hidden) throws Exception {
        assertThat(arePossibleWithout(hidden)).isEqualTo(false);
    }

    @Test
    void shouldAcceptTheDriver() {
        assertThat(AbortedTransactions.arePossible()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.postgresql.core.BaseConnection", "org.postgresql.jdbc.AutoSave"})
    void shouldRefuseADriverThatLacksWhatIsCalled(String hidden) {
        assertThatIllegalStateException()
                .isThrownBy(() -> arePossibleWithout(hidden))
                .withMessageContainingAll(hidden, "org.postgresql:postgresql");
    }
}
