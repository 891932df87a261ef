package dev.natsbroker.spring.signature

import dev.natsbroker.spring.BrokerFixture
import dev.natsbroker.spring.Wait.LIMIT
import dev.natsbroker.spring.annotation.ListenerContext
import dev.natsbroker.spring.annotation.Subscribe
import dev.natsbroker.spring.core.NatsHeaders
import dev.natsbroker.spring.core.NatsTemplate
import dev.natsbroker.spring.exchange.NatsExchange
import dev.natsbroker.spring.exchange.NatsExchangeProxyFactory
import dev.natsbroker.spring.support.converter.JacksonConverter
import dev.natsbroker.spring.support.converter.PayloadConverters
import java.util.Optional
import java.util.function.Supplier
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.RegisterExtension
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.messaging.handler.annotation.DestinationVariable
import org.springframework.messaging.handler.annotation.Header
import org.springframework.messaging.support.GenericMessage
import tools.jackson.databind.json.JsonMapper
import tools.jackson.module.kotlin.kotlinModule

/** Kotlin's types from a client to a listener and back, with and without Jackson's module for Kotlin. */
@Tag("full")
class KotlinClientTest {
    @JvmInline
    value class OrderId(val value: String) {
        init {
            require(value.startsWith("o-"))
        }
    }

    @JvmInline
    value class Shop(val number: Int) {
        override fun toString() = "shop$number"
    }

    data class Order(val id: OrderId, val count: Int = 1)

    class Orders {
        @Subscribe("echo")
        suspend fun echo(id: OrderId?): OrderId? = id

        @Subscribe("text")
        fun text(text: Optional<String>) = text

        @Subscribe("count")
        fun count(order: Order) = order.count

        @Subscribe("sizes.{id}")
        fun sizes(@DestinationVariable id: OrderId) = listOf(1, 2)
    }

    @NatsExchange(timeout = "60s")
    interface Client {
        @NatsExchange("echo")
        fun blocking(id: OrderId): OrderId

        @NatsExchange("echo")
        suspend fun required(id: String?): OrderId

        @NatsExchange("echo")
        suspend fun nullable(id: OrderId?): OrderId?

        @NatsExchange("text")
        fun optional(text: String?): Optional<String>

        @NatsExchange("text")
        fun text(text: String?): String?

        @NatsExchange("count")
        suspend fun count(order: Map<String, String>): Int

        @NatsExchange("sizes.{id}")
        suspend fun list(@DestinationVariable id: String): List<Long>

        @NatsExchange("sizes.{id}")
        fun flow(@DestinationVariable id: OrderId): Flow<Long>

        @NatsExchange("sent.{id}.shop1")
        suspend fun publish(@DestinationVariable id: Any, @Header(NatsHeaders.MESSAGE_KEY) key: Any, @Header("Order") order: Any)
    }

    private val id = OrderId("o-7")

    private fun application(module: Boolean, test: suspend (NatsTemplate, Client) -> Unit) {
        val mapper = JsonMapper.builder().apply { if (module) addModule(kotlinModule()) }.build()
        val template = NatsTemplate(nats.connectionFactory(), PayloadConverters(JacksonConverter(mapper)))
        ListenerContext.start(nats, mapOf()) {
            it.register(Orders::class.java)
            it.registerBean(JsonMapper::class.java, Supplier { mapper })
        }.use { runBlocking { test(template, NatsExchangeProxyFactory(template).createClient(Client::class.java)) } }
    }

    @ParameterizedTest
    @ValueSource(booleans = [false, true])
    fun shouldReturnWhatTheListenerReturns(module: Boolean) = application(module) { template, client ->
        assertThat(template.to("echo").timeout(LIMIT).payload(id).request(OrderId::class.java)).isEqualTo(id)
        assertThat(listOf(client.blocking(id), client.required("o-7"), client.nullable(id))).containsOnly(id)
        assertThat(client.nullable(null)).isNull()
        assertThat(listOf("tea", null).map(client::text)).containsExactly("tea", null)
        assertThat(listOf("tea", null).map(client::optional)).containsExactly(Optional.of("tea"), Optional.empty())
        assertThat(client.list("o-7")).containsExactly(1L, 2L)
        assertThat(client.flow(id).toList()).containsExactly(1L, 2L)
    }

    @ParameterizedTest
    @ValueSource(booleans = [false, true])
    fun shouldFailForWhatTheTypesDoNotAllow(module: Boolean) = application(module) { template, client ->
        val json = template.to("echo").timeout(LIMIT).payload("\"7\"".toByteArray())

        assertThat(runCatching { json.request(String::class.java) }.exceptionOrNull()).hasMessageContaining("400")
        assertThat(runCatching { client.required("7") }.exceptionOrNull()).hasMessageContaining("400")
        assertThat(runCatching { client.list("7") }.exceptionOrNull()).hasMessageContaining("400")
        assertThat(runCatching { client.required(null) }.exceptionOrNull()).hasMessageContaining("nullable result")
    }

    @Test
    fun shouldGiveADataClassItsDefaults() = application(true) { _, client ->
        assertThat(client.count(mapOf("id" to "o-7"))).isEqualTo(1)
    }

    @Test
    fun shouldPutTheValueIntoSubjectsKeysAndHeaders() = application(false) { template, client ->
        val sent = nats.client().subscribe("sent.>")
        nats.client().flush(LIMIT)

        client.publish(id, id, id)
        template.to("sent.{id}.{shop}", id, Shop(1))
            .payload(GenericMessage("tea", mapOf<String, Any>(NatsHeaders.MESSAGE_KEY to id, "Order" to id)))
            .publish()

        repeat(2) {
            val message = sent.nextMessage(LIMIT)
            assertThat(message.subject).isEqualTo("sent.o-7.shop1")
            assertThat(listOf("Nats-Msg-Key", "Order").map(message.headers::getFirst)).containsOnly("o-7")
        }
    }

    companion object {
        @JvmField
        @RegisterExtension
        val nats = BrokerFixture()
    }
}
