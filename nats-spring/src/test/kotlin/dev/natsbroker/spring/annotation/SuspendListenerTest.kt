package dev.natsbroker.spring.annotation

import dev.natsbroker.spring.Wait.await
import dev.natsbroker.spring.Wait.LIMIT
import dev.natsbroker.spring.BrokerFixture
import dev.natsbroker.spring.listener.ListenerCall
import dev.natsbroker.spring.listener.ListenerInterceptor
import dev.natsbroker.spring.service.NatsEndpoint
import dev.natsbroker.spring.service.NatsService
import io.nats.client.api.KeyValueConfiguration
import io.nats.client.api.StorageType
import io.nats.client.api.StreamConfiguration
import java.time.Duration
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.TimeUnit
import java.util.concurrent.atomic.AtomicBoolean
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.reactor.ReactorContext
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.BeforeEach
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.RegisterExtension
import org.springframework.messaging.Message
import org.springframework.messaging.handler.annotation.DestinationVariable
import org.springframework.messaging.handler.annotation.Header
import org.springframework.security.authentication.TestingAuthenticationToken
import org.springframework.security.core.context.ReactiveSecurityContextHolder
import org.springframework.security.core.context.SecurityContextHolder

/** Listeners that are suspend functions. */
@Tag("full")
class SuspendListenerTest {
    companion object {
        @JvmField
        @RegisterExtension
        val nats = BrokerFixture()
    }

    private val stream = "SUSPEND"

    @BeforeEach
    fun createStream() {
        val management = nats.client().jetStreamManagement()
        if (stream in management.streamNames) {
            management.deleteStream(stream)
        }
        management.addStream(
            StreamConfiguration.builder()
                .name(stream)
                .subjects("stored.>")
                .storageType(StorageType.Memory)
                .build(),
        )
    }

    private fun ask(subject: String, payload: String) =
        nats.client().requestWithTimeout(subject, payload.toByteArray(), LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS)

    class Intercepted : ListenerInterceptor {
        private val tenant: ScopedValue<String> = ScopedValue.newInstance()

        override fun intercept(call: ListenerCall) {
            call.bind(tenant, "acme")
            SecurityContextHolder.getContext().authentication = TestingAuthenticationToken("ann", "")
            call.proceed()
        }

        @Subscribe("who")
        suspend fun who(): String {
            yield()
            val user = ReactiveSecurityContextHolder.getContext().awaitSingle().authentication!!.name
            return "$user of ${currentCoroutineContext()[ReactorContext]!!.context.get<String>(tenant)}"
        }
    }

    @Test
    fun shouldHaveTheValuesOfAnInterceptorInReactorsContext() {
        ListenerContext.start(nats, Intercepted::class.java).use {
            assertThat(String(ask("who", "").data)).isEqualTo("ann of acme")
        }
    }

    class Replying {
        @NatsListener("double.{unit}")
        suspend fun double(number: Int, @DestinationVariable unit: String): String {
            yield()
            require(number > 0) { "too small" }
            return "${2 * number} $unit"
        }
    }

    @Test
    fun shouldReplyWithWhatAFunctionReturns() {
        ListenerContext.start(nats, Replying::class.java).use {
            assertThat(String(ask("double.m", "21").data)).isEqualTo("42 m")
            assertThat(ask("double.m", "-1").headers.getFirst("Nats-Service-Error")).isEqualTo("Internal error")
        }
    }

    class Storing {
        val calls = CopyOnWriteArrayList<String>()
        val goOn = CompletableDeferred<Unit>()

        @JetStreamListener(stream = "SUSPEND", consumer = "one", retryDelay = "1ms", ackWait = "1h")
        suspend fun on(text: String) {
            calls.add(text)
            goOn.await()
            check(calls.size > 1) { "the first time" }
        }
    }

    @Test
    fun shouldAcknowledgeWhenTheCoroutineIsDone() {
        ListenerContext.start(nats, Storing::class.java).use { context ->
            // given
            val listener = context.bean(Storing::class.java)
            val consumer = { nats.client().jetStreamManagement().getConsumerInfo(stream, "one") }

            // when
            nats.client().jetStream().publish("stored.a", "a".toByteArray())
            await().until { listener.calls.size == 1 }

            // then
            assertThat(consumer().numAckPending).isEqualTo(1)
            listener.goOn.complete(Unit)
            await().until { consumer().ackFloor.streamSequence == 1L }
            assertThat(listener.calls).containsExactly("a", "a")
        }
    }

    class Waiting {
        val begun = AtomicBoolean()
        val cancelled = AtomicBoolean()

        @JetStreamListener(stream = "SUSPEND", consumer = "slow", shutdownTimeout = "10ms")
        suspend fun on(text: String) {
            begun.set(true)
            try {
                awaitCancellation()
            } catch (e: CancellationException) {
                cancelled.set(true)
                throw e
            }
        }
    }

    class WaitingForAReply {
        val begun = AtomicBoolean()
        val cancelled = AtomicBoolean()

        @NatsListener("slow", timeout = "100ms")
        suspend fun on(text: String): String {
            begun.set(true)
            try {
                awaitCancellation()
            } catch (e: CancellationException) {
                cancelled.set(true)
                throw e
            }
        }
    }

    @Test
    fun shouldCancelCoroutinesThatDoNotEnd() {
        ListenerContext.start(nats, Waiting::class.java, WaitingForAReply::class.java).use { context ->
            val stored = context.bean(Waiting::class.java)
            val asked = context.bean(WaitingForAReply::class.java)

            // when: one takes too long, the other is stopped; the first call may take that long to load Kotlin's classes
            await().until {
                assertThat(ask("slow", "").headers.getFirst("Nats-Service-Error-Code")).isEqualTo("504")
                asked.begun.get()
            }
            nats.client().jetStream().publish("stored.a", "a".toByteArray())
            await().untilTrue(stored.begun)
            context.close()

            // then
            await().untilTrue(stored.cancelled)
            await().untilTrue(asked.cancelled)
        }
    }

    class Batches {
        val calls = CopyOnWriteArrayList<String>()

        @JetStreamListener(stream = "SUSPEND", consumer = "many", batch = true)
        suspend fun many(texts: List<String>) {
            yield()
            texts.forEach { calls.add("payload $it") }
        }

        @JetStreamListener(stream = "SUSPEND", consumer = "messages", batch = true)
        suspend fun messages(messages: List<Message<String>>) {
            yield()
            messages.forEach { calls.add("message ${it.payload}") }
        }
    }

    @Test
    fun shouldTakeBatches() {
        ListenerContext.start(nats, Batches::class.java).use { context ->
            nats.client().jetStream().publish("stored.a", "tea".toByteArray())
            await().untilAsserted {
                assertThat(context.bean(Batches::class.java).calls)
                    .containsExactlyInAnyOrder("payload tea", "message tea")
            }
        }
    }

    @NatsService(name = "prices", version = "1.0.0")
    class Others {
        val changes = CopyOnWriteArrayList<String>()

        @NatsEndpoint("price")
        suspend fun price(article: String): Int {
            yield()
            return article.length
        }

        @KeyValueListener(bucket = "suspended")
        suspend fun changed(value: String, @Header("nats_key") key: String) {
            yield()
            changes.add("$key $value")
        }
    }

    @Test
    fun shouldServeEndpointsAndWatchKeys() {
        val bucket = KeyValueConfiguration.builder("suspended").storageType(StorageType.Memory).build()
        nats.client().keyValueManagement().create(bucket)
        ListenerContext.start(nats, Others::class.java).use { context ->
            assertThat(String(ask("price", "tea").data)).isEqualTo("3")
            nats.client().keyValue("suspended").put("a", "1")
            await().untilAsserted {
                assertThat(context.bean(Others::class.java).changes).containsExactly("a 1")
            }
        }
    }

    class Many {
        @NatsListener("many")
        suspend fun on(text: String): Flow<String> {
            yield()
            return flowOf(text)
        }
    }

    @Test
    fun shouldRefuseAFlow() {
        assertThatThrownBy { ListenerContext.start(nats, Many::class.java) }
            .hasMessageContaining("returns Flow, but a message has one reply")
    }
}
