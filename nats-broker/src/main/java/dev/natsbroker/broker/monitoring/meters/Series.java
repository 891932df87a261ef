package dev.natsbroker.broker.monitoring.meters;

import io.micrometer.core.instrument.Tags;

/** One line of a scrape, without its value. */
record Series(String name, Tags labels) {}
