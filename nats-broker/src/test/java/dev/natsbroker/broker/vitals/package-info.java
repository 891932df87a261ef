/** The monitoring pages, asked for over HTTP as operators' tools do. */
@NullMarked
package dev.natsbroker.broker.vitals;

import org.jspecify.annotations.NullMarked;
