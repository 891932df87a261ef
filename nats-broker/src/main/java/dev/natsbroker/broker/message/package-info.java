/** The message view, subscriptions, and the sink interface through which receivers get messages. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.message;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
