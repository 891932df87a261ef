package dev.natsbroker.spring.signature

import dev.natsbroker.spring.signature.Kind.BATCH
import dev.natsbroker.spring.signature.Kind.BUCKET
import dev.natsbroker.spring.signature.Kind.CORE
import dev.natsbroker.spring.signature.Kind.JETSTREAM
import dev.natsbroker.spring.signature.Kind.REQUEST
import java.util.UUID
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.toList
import org.junit.jupiter.api.Tag
import org.springframework.messaging.Message
import org.springframework.messaging.handler.annotation.DestinationVariable
import org.springframework.messaging.handler.annotation.Header
import org.springframework.messaging.handler.annotation.Payload

/** What a Kotlin listener may take. The mapper has no module for Kotlin. */
@Tag("full")
class KotlinParametersTest : SignatureContract() {
    @JvmInline
    value class Name(val text: String)

    @JvmInline
    value class Size(val number: Int)

    @JvmInline
    value class Trace(val id: UUID)

    @JvmInline
    value class Sizes(val all: List<Long>)

    data class Order(val id: Int)

    private fun sees(value: Any?) {
        work(value)
    }

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "\"tea\"", headers = ["Content-Type=application/json"])
    fun valueAsJson(name: Name) = sees(name.text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "tea")
    fun bareValue(name: Name) = sees(name.text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "\"tea\"", headers = ["Content-Type=text/plain"], sees = "\"tea\"")
    fun textInQuotes(name: Name) = sees(name.text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "\"tea\"")
    suspend fun suspendedValue(name: Name) = sees(name.text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "\"tea\"")
    suspend fun suspendedNullableValue(name: Name?) = sees(name?.text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "7", sees = "7")
    fun boxedValue(size: Size?) = sees(size?.number)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "[7]", sees = "7")
    fun valueOfList(sizes: Sizes) = sees(sizes.all.sum())

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "", sees = "null")
    fun noValue(size: Size?) = sees(size)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "\"tea\"")
    fun messageOfValue(name: Message<Name>) = sees(name.payload.text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "tea", sees = "7")
    fun variable(@DestinationVariable id: Size) = sees(id.number)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "tea", headers = ["Trace=00000000-0000-0000-0000-000000000007"], sees = "00000000-0000-0000-0000-000000000007")
    fun header(@Header("Trace") trace: Trace) = sees(trace.id)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "tea", headers = ["Size=1", "Size=2"], sees = "3")
    fun repeatedHeader(@Header("Size") sizes: List<Size>) = sees(sizes.sumOf { it.number })

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "tea", sees = "null")
    fun missingHeader(@Header("Size") size: Size?) = sees(size)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "tea", sees = "tea 3 true")
    fun defaults(name: Name, @Header size: Int = 3, @Header hot: Boolean = true) = sees("${name.text} $size $hot")

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "tea", sees = "3 true")
    suspend fun suspendedDefaults(@Header size: Size = Size(3), @Header hot: Boolean = true) = sees("${size.number} $hot")

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "tea", headers = ["size=4"], sees = "4")
    fun unusedDefault(@Header size: Int = 3) = sees(size)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "")
    private fun defaultPayload(name: Name = Name("tea")) = sees(name.text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "", sees = "null", warning = "jackson-module-kotlin")
    fun nullable(order: Order?) = sees(order)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "", sees = "null")
    fun nullableText(text: String?) = sees(text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM], payload = "", sees = "")
    fun textThatCannotBeNull(@Payload(required = false) text: String) = sees(text)

    @Signature(kinds = [CORE, REQUEST, JETSTREAM, BUCKET], payload = "7", sees = "[7]", warning = "holds one payload")
    suspend fun flow(sizes: Flow<Int>) = sees(sizes.toList())

    @Signature(kinds = [BATCH], payload = "7", sees = "[Size(number=7)]")
    suspend fun flowOfBatch(sizes: Flow<Size>) = sees(sizes.toList())

    @Signature(kinds = [BATCH], payload = "\"tea\"", sees = "tea 7")
    fun values(names: List<Name>, @DestinationVariable id: List<Size>) = sees("${names[0].text} ${id[0].number}")

    @Signature(kinds = [BATCH], payload = "", sees = "[null] [null]")
    fun nullables(orders: List<Order?>, @Header size: List<Int?>) = sees("$orders $size")

    @Signature(kinds = [BATCH], payload = "7", sees = "7")
    fun messages(sizes: List<Message<Size>>) = sees(sizes[0].payload.number)
}
