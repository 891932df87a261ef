/** Servers of the last release together with servers of this version. */
@NullMarked
package dev.natsbroker.app.upgrade;

import org.jspecify.annotations.NullMarked;
