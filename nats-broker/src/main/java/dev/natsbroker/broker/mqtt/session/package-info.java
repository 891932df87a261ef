/**
 * MQTT sessions: their ownership, their subscriptions, QoS 1 and 2 deliveries, wills and expiry.
 *
 * <ul>
 *   <li>The life of a session is a state machine ({@code SessionStep}, {@code SessionLifecycle}).
 *   <li>A session is one record, written by compare-and-set ({@code SessionRecord}), so a server that has lost the session cannot change it. The
 *       record is written before the consumers that it names are created, and deleted after them.
 *   <li>The SUBSCRIBE packets of one read are one change, because each change writes all subscriptions and the consumer's configuration.
 *   <li>Packet ids derive from stream sequences ({@code PacketIds}), so QoS 1 does not write the record. QoS 2 writes it before each step after which
 *       the client forgets a packet id.
 *   <li>Order survives lost deliveries ({@code ConsumerReader}) and lost writes ({@code OrderedWriter}), so QoS 1 needs no message ids.
 *   <li>A member of a shared subscription pulls ({@code GroupMember}) from a push consumer, which older servers need.
 *   <li>The engine limits a session's queue in its consumer ({@code QueueLimit}), which it knows by name ({@code MqttAssets}). So the limit also
 *       holds while the device is absent.
 *   <li>Wills and expiry need no leader. Each server follows the records and pings their owners ({@code SessionSweeper}); the first to write a record
 *       acts on it.
 * </ul>
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt.session;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
