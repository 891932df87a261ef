package greeter

import dev.natsbroker.spring.annotation.JetStreamListener
import dev.natsbroker.spring.annotation.Subscribe
import dev.natsbroker.spring.core.JetStreamOperations
import dev.natsbroker.spring.core.NatsOperations
import java.util.concurrent.LinkedBlockingQueue
import java.util.concurrent.TimeUnit
import org.springframework.beans.factory.getBean
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication
import org.springframework.messaging.handler.annotation.DestinationVariable
import org.springframework.stereotype.Component

@SpringBootApplication
class GreeterApplication

data class Greeting(val text: String?)

@Component
class Greeter {
    @Subscribe("greet.{name}")
    fun greet(@DestinationVariable name: String) = "Hello, $name!"
}

@Component
class Caller(private val nats: NatsOperations, private val jetStream: JetStreamOperations) {
    private val received = LinkedBlockingQueue<Greeting>()

    /** Requests a greeting, stores it, and returns what the listener gets. */
    fun call(name: String): Greeting? {
        jetStream.publish("greetings", Greeting(nats.request("greet.$name", null, String::class.java)))
        return received.poll(1, TimeUnit.MINUTES)
    }

    @JetStreamListener(stream = "GREETINGS", consumer = "caller")
    fun receive(greeting: Greeting) = received.put(greeting)
}

fun main(args: Array<String>) {
    runApplication<GreeterApplication>(*args).use { println(it.getBean<Caller>().call("world")?.text) }
}
