package dev.natsbroker.samples.outbox.billing;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Writes an invoice for each order. */
@SpringBootApplication
public class BillingApplication {}
