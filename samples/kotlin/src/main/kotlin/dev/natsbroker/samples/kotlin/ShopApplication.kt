package dev.natsbroker.samples.kotlin

import dev.natsbroker.spring.core.JetStreamOperations
import dev.natsbroker.spring.exchange.EnableNatsExchanges
import org.springframework.boot.ApplicationRunner
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication
import org.springframework.context.annotation.Bean

/** Places two orders, and keeps running. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableNatsExchanges
class ShopApplication {
    @Bean
    fun orders(jetStream: JetStreamOperations) = ApplicationRunner {
        jetStream.publish("orders.placed", Order(Article("tea"), quantity = 2))
        jetStream.to("orders.placed").header("Currency", "USD").payload(Order(Article("coffee"))).publish()
    }
}

fun main(args: Array<String>) {
    runApplication<ShopApplication>(*args)
}
