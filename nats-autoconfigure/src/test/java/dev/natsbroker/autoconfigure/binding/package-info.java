/** Properties as users write them. */
@NullMarked
package dev.natsbroker.autoconfigure.binding;

import org.jspecify.annotations.NullMarked;
