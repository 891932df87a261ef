/** Connection details for Docker Compose services. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.autoconfigure.docker.compose;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
