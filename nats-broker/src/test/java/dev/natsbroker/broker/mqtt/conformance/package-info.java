/** MQTT on the wire of a single server: the two standards, the mapping to NATS, options and limits. */
@NullMarked
package dev.natsbroker.broker.mqtt.conformance;

import org.jspecify.annotations.NullMarked;
