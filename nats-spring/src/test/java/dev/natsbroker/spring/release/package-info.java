/** What the Spring modules share to record a release, and to test against it. */
@NullMarked
package dev.natsbroker.spring.release;

import org.jspecify.annotations.NullMarked;
