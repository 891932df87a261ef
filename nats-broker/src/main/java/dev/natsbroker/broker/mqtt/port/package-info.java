/** MQTT as a part of the broker: its port, and what monitoring shows of it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt.port;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
