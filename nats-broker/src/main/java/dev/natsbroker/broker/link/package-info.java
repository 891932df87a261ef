/**
 * The socket I/O of client and server connections: staged output, pending bytes and slow consumer handling.
 *
 * <p>A read fills the loop's one read buffer, so an idle connection has none. The bytes are copied once into the loop's array.
 *
 * <p>A delivery copies the subject, the receiver's sid, and the rest as the publisher sent it. A large payload for a receiver on the same loop is
 * written straight from the read buffer ({@code Gaps}). Nothing refers to that buffer after the read.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.link;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
