/** JSON encoding and decoding that is compatible with Go's, including its error messages. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.json;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
