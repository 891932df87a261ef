package dev.natsbroker.spring.client;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;

class OldestClientTest {
    @Test
    void shouldNameTheOldestVersionAndTheJarInUse() {
        assertThatIllegalStateException()
                .isThrownBy(() -> ClientLibrary.requireSupported(() -> {
                    throw new NoSuchMethodError();
                }))
                .withMessageContainingAll("jnats 2.27.0 or later", ".jar")
                .withNoCause();
    }
}
