package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;

class SpringBootVersionCheckTest {
    @ParameterizedTest
    @ValueSource(strings = {"3.5.16", "3.0.0-M1", "2.7.18"})
    void shouldNameBothVersions(String version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> SpringBootVersionCheck.check(version))
                .withMessageContaining("needs Spring Boot 4.1 or later")
                .withMessageContaining("runs on Spring Boot " + version);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"4.1.3", "4.2.0", "5.0.0-SNAPSHOT", "10.0.0"})
    void shouldAcceptOtherVersions(@Nullable String version) {
        assertThatNoException().isThrownBy(() -> SpringBootVersionCheck.check(version));
    }

    @Test
    void shouldRunBeforeTheConfigurationsOfEveryApplicationAreRead() {
        assertThat(new SpringApplication().getInitializers()).hasAtLeastOneElementOfType(SpringBootVersionCheck.class);
    }
}
