package dev.natsbroker.samples.exactlyonce;

import java.math.BigDecimal;

/** A payment, uniquely identified by its id, which never changes. */
record Payment(String id, String account, BigDecimal amount) {}
