/** Maps destinations to subjects and streams. */
@NullMarked
package dev.natsbroker.spring.cloud.stream.provisioning;

import org.jspecify.annotations.NullMarked;
