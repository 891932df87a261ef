/** Connection details for Testcontainers. */
@NullMarked
package dev.natsbroker.autoconfigure.testcontainers;

import org.jspecify.annotations.NullMarked;
