package dev.natsbroker.spring.signature

import dev.natsbroker.spring.BrokerFixture
import dev.natsbroker.spring.Wait.await
import dev.natsbroker.spring.annotation.ListenerContext
import dev.natsbroker.spring.config.JetStreamListenerEndpoint
import dev.natsbroker.spring.config.NatsListenerContainerFactory
import dev.natsbroker.spring.listener.jetstream.ErrorAction
import io.nats.client.NUID
import io.nats.client.api.StorageType
import io.nats.client.api.StreamConfiguration
import io.r2dbc.spi.ConnectionFactories
import java.time.Duration
import java.util.concurrent.atomic.AtomicInteger
import java.util.function.Supplier
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.extension.RegisterExtension
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.Arguments
import org.junit.jupiter.params.provider.MethodSource
import org.springframework.aop.framework.ProxyFactory
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.jdbc.datasource.DataSourceTransactionManager
import org.springframework.jdbc.datasource.DriverManagerDataSource
import org.springframework.r2dbc.connection.R2dbcTransactionManager
import org.springframework.r2dbc.core.DatabaseClient
import org.springframework.transaction.TransactionManager
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource
import org.springframework.transaction.annotation.Transactional
import org.springframework.transaction.interceptor.TransactionAspectSupport
import org.springframework.transaction.interceptor.TransactionInterceptor
import org.springframework.transaction.reactive.TransactionSynchronization
import org.springframework.transaction.reactive.TransactionSynchronizationManager
import reactor.core.publisher.Mono

/** Crosses Kotlin's transactional listeners with batches, and with each outcome of the first attempt. One attempt commits, the last. */
@Tag("full")
class KotlinTransactionMatrixTest {
    enum class Outcome { SUCCESS, EXCEPTION, NO_COMMIT }

    object FailingCommit : TransactionSynchronization {
        override fun beforeCommit(readOnly: Boolean): Mono<Void> = Mono.error(IllegalStateException("no commit"))
    }

    class Shop(name: String, private val outcome: Outcome) {
        private val connections = ConnectionFactories.get("r2dbc:h2:mem://sa@/$name")
        private val source = DriverManagerDataSource("jdbc:h2:mem:$name;DB_CLOSE_DELAY=-1", "sa", "")
        val reactive = R2dbcTransactionManager(connections)
        val blocking = DataSourceTransactionManager(source)
        val jdbc = JdbcTemplate(source).apply { execute("CREATE TABLE effects (attempt INT)") }
        private val attempts = AtomicInteger()

        private fun insert() = "INSERT INTO effects VALUES (${attempts.incrementAndGet()})"

        private fun endsWith(end: Outcome) = outcome == end && attempts.get() == 1

        suspend fun write() = withContext(Dispatchers.Default) {
            DatabaseClient.create(connections).sql(insert()).fetch().rowsUpdated().awaitSingle()
            check(!endsWith(Outcome.EXCEPTION))
            if (endsWith(Outcome.NO_COMMIT)) {
                TransactionSynchronizationManager.forCurrentTransaction().awaitSingle().registerSynchronization(FailingCommit)
            }
        }

        fun writeBlocking() {
            jdbc.update(insert())
            check(!endsWith(Outcome.EXCEPTION))
            if (endsWith(Outcome.NO_COMMIT)) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly()
            }
        }
    }

    @Transactional
    open class Listeners(private val shop: Shop) {
        open suspend fun suspended(orders: List<String>) = shop.write()

        open suspend fun suspendedResult(orders: List<String>): Result<Unit> = runCatching { shop.write() }

        open fun monoOfResult(orders: List<String>): Mono<Result<Unit>> = mono { runCatching { shop.write() } }

        open fun blockingResult(orders: List<String>): Result<Unit> = runCatching { shop.writeBlocking() }
    }

    private val id = NUID.nextGlobal()

    @ParameterizedTest(name = "{0}, batch {1}, {2}")
    @MethodSource("cases")
    fun shouldAcknowledgeTheAttemptThatCommits(function: String, batch: Boolean, outcome: Outcome) {
        val shop = Shop(id, outcome)
        val streams = nats.client().jetStreamManagement()
        streams.addStream(StreamConfiguration.builder().name(id).subjects(id).storageType(StorageType.Memory).build())
        nats.client().jetStream().publish(id, "[]".toByteArray())

        start().use { application ->
            application.registry().register(endpoint(shop, function, batch), application.bean(NatsListenerContainerFactory::class.java))
            await().ignoreExceptions().until { streams.getConsumerInfo(id, id).ackFloor.streamSequence == 1L }
        }

        assertThat(shop.jdbc.queryForList("SELECT attempt FROM effects", Int::class.javaObjectType))
            .containsExactly(if (outcome == Outcome.SUCCESS) 1 else 2)
    }

    private fun start() = ListenerContext.start(nats, mapOf()) {
        it.registerBean(NatsListenerContainerFactory::class.java, Supplier { ListenerContext.containerFactory(it) })
    }

    private fun endpoint(shop: Shop, function: String, batch: Boolean): JetStreamListenerEndpoint {
        val manager: TransactionManager = if (function.startsWith("blocking")) shop.blocking else shop.reactive
        val proxies = ProxyFactory(Listeners(shop))
        proxies.addAdvice(TransactionInterceptor(manager, AnnotationTransactionAttributeSource()))
        val method = Listeners::class.java.methods.single { !it.isSynthetic && it.name.substringBefore('-') == function }
        return JetStreamListenerEndpoint(id, id, id).apply {
            setMethod(proxies.proxy, method, batch)
            setSettings { it.batchSize(1).errorHandler { _, _, deliveries -> retryOnce(deliveries > 1) } }
        }
    }

    private fun retryOnce(isRepeat: Boolean): ErrorAction =
        if (isRepeat) ErrorAction.Discard("failed again") else ErrorAction.Retry(Duration.ofMillis(1))

    companion object {
        @JvmField
        @RegisterExtension
        val nats = BrokerFixture()

        @JvmStatic
        fun cases() = listOf("suspended", "suspendedResult", "monoOfResult", "blockingResult").flatMap { function ->
            Outcome.entries.flatMap { listOf(Arguments.of(function, false, it), Arguments.of(function, true, it)) }
        }
    }
}
