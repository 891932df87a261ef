package dev.natsbroker.samples.pricingservice;

import java.math.BigDecimal;

/** The price for a quantity of a product. */
record Quote(String product, int quantity, BigDecimal total) {}
