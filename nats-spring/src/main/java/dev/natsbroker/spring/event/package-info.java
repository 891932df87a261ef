/** Spring application events for connections and listeners. */
@NullMarked
package dev.natsbroker.spring.event;

import org.jspecify.annotations.NullMarked;
