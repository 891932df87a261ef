/**
 * Lanes: threads that each own the state of many streams, and the delivery of messages to them.
 *
 * <p>A lane with a large stream gets a thread of its own. Any lane gets one for some seconds before a consumer reads an old backlog, or when it has
 * waited for the disk for a tenth of a second ({@code Relocation}).
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.lane;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
