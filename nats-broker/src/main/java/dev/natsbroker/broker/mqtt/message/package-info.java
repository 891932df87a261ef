/** MQTT messages as NATS messages: topics as subjects, properties as headers. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt.message;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
