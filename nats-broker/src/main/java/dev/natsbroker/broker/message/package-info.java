/** What travels: the message view, subscriptions, and the port through which receivers take messages. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.message;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
