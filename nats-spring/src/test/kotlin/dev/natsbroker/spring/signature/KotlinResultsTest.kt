package dev.natsbroker.spring.signature

import com.fasterxml.jackson.annotation.JsonValue
import kotlinx.coroutines.CoroutineExceptionHandler
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.async
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.withContext
import org.junit.jupiter.api.Tag
import org.springframework.messaging.Message
import org.springframework.messaging.support.GenericMessage
import reactor.core.publisher.Mono

/** What a Kotlin listener may return. */
@Tag("full")
class KotlinResultsTest : SignatureContract() {
    @JvmInline
    value class Article(@get:JsonValue val name: String)

    private val scope = CoroutineScope(SupervisorJob() + CoroutineExceptionHandler { _, _ -> })

    private fun tea() = work("tea")

    private fun parcels(): List<Message<String>> = listOf(GenericMessage(tea()), GenericMessage("milk"))

    private suspend fun <T> later(block: () -> T): T = withContext(Dispatchers.Default) { block() }

    @Signature(sends = ["tea"])
    fun deferred(orders: List<String>): Deferred<String> = scope.async { tea() }

    @Signature
    fun deferredUnit(orders: List<String>): Deferred<Unit> = scope.async { tea() }

    @Signature(sends = ["tea"])
    fun lazyDeferred(orders: List<String>): Deferred<String> = scope.async(start = CoroutineStart.LAZY) { tea() }

    @Signature(sends = ["[\"tea\"]"])
    fun deferreds(orders: List<String>): List<Deferred<String>> = listOf(scope.async { tea() })

    @Signature
    fun job(orders: List<String>): Job = scope.launch { tea() }

    @Signature
    fun monoOfUnit(orders: List<String>): Mono<Unit> = mono { tea() }.thenReturn(Unit)

    @Signature(sends = ["tea"])
    fun result(orders: List<String>): Result<String> = runCatching { tea() }

    @Signature
    fun resultOfUnit(orders: List<String>): Result<Unit> = runCatching { tea() }

    @Signature(sends = ["tea"])
    fun boxedResult(orders: List<String>): Any = runCatching { tea() }

    @Signature(sends = ["tea"])
    fun monoOfResult(orders: List<String>): Mono<Result<String>> = mono { runCatching { tea() } }

    @Signature(sends = ["[\"tea\"]"])
    fun results(orders: List<String>): List<Result<String>> = listOf(runCatching { tea() })

    @Signature(returnsMessages = true)
    fun resultOfNoMessages(orders: List<String>): Result<List<Message<String>>> = runCatching { parcels().take(0) }

    @Signature(sends = ["tea"])
    fun valueClass(orders: List<String>): Article = Article(tea())

    @Signature(sends = ["\"tea\""])
    fun boxedValueClass(orders: List<String>): Deferred<Article> = scope.async { Article(tea()) }

    @Signature(sends = ["tea", "milk"], returnsMessages = true)
    fun sequenceOfMessages(orders: List<String>): Sequence<Message<String>> = sequence { yieldAll(parcels()) }

    @Signature(sends = ["tea"])
    suspend fun suspended(orders: List<String>): String = later { tea() }

    @Signature
    suspend fun suspendedUnit(orders: List<String>): Unit = later { tea() }

    @Signature
    suspend fun suspendedNull(orders: List<String>): String? = later { tea().takeIf { it.isEmpty() } }

    @Signature(sends = ["tea"])
    suspend fun suspendedResult(orders: List<String>): Result<String> = later { runCatching { tea() } }

    @Signature(sends = ["tea"])
    suspend fun immediateResult(orders: List<String>): Result<String> = runCatching { tea() }

    @Signature(sends = ["\"tea\""])
    suspend fun suspendedValueClass(orders: List<String>): Article = later { Article(tea()) }

    @Signature(sends = ["tea"])
    suspend fun suspendedDeferred(orders: List<String>): Deferred<String> = later { scope.async { tea() } }

    @Signature(sends = ["tea", "milk"], returnsMessages = true)
    suspend fun suspendedMessages(orders: List<String>): List<Message<String>> = later { parcels() }

    @Signature(returnsMessages = true)
    suspend fun suspendedNoMessages(orders: List<String>): List<Message<String>> = later { parcels().take(0) }

    @Signature(sends = ["tea", "milk"])
    suspend fun undeclaredFlow(orders: List<String>): Any = flow { parcels().forEach { emit(it) } }

    @Signature(refusal = "a message has one reply")
    fun declaredFlow(orders: List<String>): Flow<String> = flow { emit(tea()) }
}
