package dev.natsbroker.samples.exactlyonce;

import java.math.BigDecimal;

/** A ledger entry. */
record Booking(String paymentId, String account, BigDecimal amount) {}
