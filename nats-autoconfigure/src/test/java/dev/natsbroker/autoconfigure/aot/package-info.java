/** Applications that are built with Spring's AOT processing. */
@NullMarked
package dev.natsbroker.autoconfigure.aot;

import org.jspecify.annotations.NullMarked;
