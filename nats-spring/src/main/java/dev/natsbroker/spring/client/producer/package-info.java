/** Publishes to streams, each message once and in order. Begin at {@code Producer}. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.client.producer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
