/** Compares the conditions that Spring's AOT processing has evaluated during the build with the properties at the start. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.autoconfigure.aot;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
