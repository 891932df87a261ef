/** The sessions and retained messages that nats-server has stored, and what MQTT does beside such a server. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt.legacy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
