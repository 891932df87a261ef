/** Auto-configuration of the client: connections, templates and listeners. */
@NullMarked
package dev.natsbroker.autoconfigure.client;

import org.jspecify.annotations.NullMarked;
