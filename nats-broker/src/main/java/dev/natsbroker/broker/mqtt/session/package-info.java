/** MQTT sessions: their ownership, their subscriptions, QoS 1 and 2 deliveries, wills and expiry. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt.session;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
