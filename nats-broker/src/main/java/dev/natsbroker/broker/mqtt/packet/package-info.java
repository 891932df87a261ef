/** MQTT packets: framing, Netty's codec, and the checks that it lacks. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt.packet;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
