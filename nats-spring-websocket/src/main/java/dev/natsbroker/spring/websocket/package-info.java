/** Connects the simple STOMP brokers of an application's instances through NATS. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.websocket;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
