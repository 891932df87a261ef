/**
 * The bytes between jnats and its socket: the filters in both directions, and the reply subjects of publishes.
 *
 * <p>{@code FilteredSocket} inspects the control line and headers of each message in jnats' own buffer, and replaces those that jnats cannot parse.
 * It builds the replies to asynchronous requests itself.
 * {@code ReaderWatch} runs jnats' reader, and reconnects if it ends.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.client.wire;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
