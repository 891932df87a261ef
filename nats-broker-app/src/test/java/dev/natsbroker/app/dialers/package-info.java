/** Everything that opens a connection, crossed with the addresses and certificates that users have. */
@NullMarked
package dev.natsbroker.app.dialers;

import org.jspecify.annotations.NullMarked;
