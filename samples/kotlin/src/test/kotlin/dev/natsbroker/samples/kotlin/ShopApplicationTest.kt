package dev.natsbroker.samples.kotlin

import dev.natsbroker.test.EmbeddedNats
import dev.natsbroker.test.NatsAssertions
import java.time.Duration
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.test.context.SpringBootTest

@SpringBootTest
@EmbeddedNats
@Tag("full")
class ShopApplicationTest {
    @Autowired
    lateinit var nats: NatsAssertions

    @Test
    fun shouldWriteAnInvoiceForEachOrder() {
        nats.published("invoices.written")
            .awaitCount(2, Duration.ofMinutes(1))
            .payloads()
            .containsExactly(
                """{"article":"tea","cents":500,"currency":"EUR"}""",
                """{"article":"coffee","cents":320,"currency":"USD"}""",
            )
    }
}
