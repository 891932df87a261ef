package dev.natsbroker.samples.kotlin

import dev.natsbroker.spring.annotation.JetStreamListener
import org.slf4j.LoggerFactory
import org.springframework.messaging.handler.annotation.Header
import org.springframework.messaging.handler.annotation.SendTo
import org.springframework.stereotype.Component

@Component
class Billing(private val prices: Prices) {
    private val log = LoggerFactory.getLogger(javaClass)

    /** The order is acknowledged when the function has ended and its invoice is stored. */
    @JetStreamListener(stream = "SHOP", consumer = "billing", subjects = ["orders.placed"])
    @SendTo("invoices.written")
    suspend fun bill(order: Order, @Header("Currency") currency: String = "EUR"): Invoice {
        val cents = order.quantity * prices.centsOf(order.article)
        log.info("{} x {}: {} cents in {}", order.quantity, order.article.name, cents, currency)
        return Invoice(order.article, cents, currency)
    }
}
