/** The socket I/O of client and server connections: staged output, pending bytes and slow consumer handling. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.link;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
