/** Lanes: threads that each own the state of many streams, and the delivery of messages to them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.lane;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
