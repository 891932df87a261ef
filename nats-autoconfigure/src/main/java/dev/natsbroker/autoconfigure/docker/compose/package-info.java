/** Connection details for Docker Compose services. */
@NullMarked
package dev.natsbroker.autoconfigure.docker.compose;

import org.jspecify.annotations.NullMarked;
