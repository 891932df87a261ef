/** Tests of the rule by which a listener answers. */
@NullMarked
package dev.natsbroker.spring.listener.jetstream.decide;

import org.jspecify.annotations.NullMarked;
