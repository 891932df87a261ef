/** The client grammar: decoder, encoder, limits and the list of protocol errors. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.protocol;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
