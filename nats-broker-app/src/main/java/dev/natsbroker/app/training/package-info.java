/** The work that a server does while the JVM records the launcher's cache. */
@NullMarked
package dev.natsbroker.app.training;

import org.jspecify.annotations.NullMarked;
