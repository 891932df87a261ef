package greeter

import dev.natsbroker.test.EmbeddedNats
import dev.natsbroker.test.NatsAssertions
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.test.context.SpringBootTest

@SpringBootTest
@EmbeddedNats
class GreeterTest {
    @Test
    fun shouldStoreTheGreeting(@Autowired caller: Caller, nats: NatsAssertions) {
        assertThat(caller.call("Kotlin")).isEqualTo(Greeting("Hello, Kotlin!"))

        nats.published("greetings").awaitCount(1)
    }
}
