/** MQTT connections: the handshake, publishing, and the delivery of messages that are not stored. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
