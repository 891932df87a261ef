/** An embedded broker for JUnit and Spring tests, with virtual time, fault injection and assertions. */
@NullMarked
package dev.natsbroker.test;

import org.jspecify.annotations.NullMarked;
