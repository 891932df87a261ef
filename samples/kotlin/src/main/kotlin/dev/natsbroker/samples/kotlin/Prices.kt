package dev.natsbroker.samples.kotlin

import dev.natsbroker.spring.annotation.Subscribe
import dev.natsbroker.spring.exchange.NatsExchange
import org.springframework.messaging.handler.annotation.DestinationVariable
import org.springframework.stereotype.Component

/** The client of [PriceList], which the starter implements. */
@NatsExchange("prices")
interface Prices {
    @NatsExchange("{article}")
    suspend fun centsOf(@DestinationVariable article: Article): Int
}

@Component
class PriceList {
    private val cents = mapOf(Article("tea") to 250, Article("coffee") to 320)

    /** A failure becomes an error reply. */
    @Subscribe("prices.{article}")
    fun centsOf(@DestinationVariable article: Article): Result<Int> = runCatching { cents.getValue(article) }
}
