package dev.natsbroker.samples.kotlin

@JvmInline
value class Article(val name: String)

data class Order(val article: Article, val quantity: Int = 1)

data class Invoice(val article: Article, val cents: Int, val currency: String)
