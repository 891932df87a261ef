/** Auth callout services (ADR-26), which authenticate and authorize clients on behalf of the server. */
@NullMarked
package dev.natsbroker.spring.callout;

import org.jspecify.annotations.NullMarked;
