/** The JetStream streams and consumers of MQTT, which are reached by messages like a client's. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt.store;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
