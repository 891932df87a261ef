/** Connection details for Testcontainers. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.autoconfigure.testcontainers;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
