/** Calls the listener's method through a chain of links, and gives each message an outcome. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.call;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
