/**
 * Containers that receive messages and hand them to listeners.
 *
 * <p>A container receives messages from jnats, invokes the method through Spring's {@code InvocableHandlerMethod} with lazily created headers, and
 * then replies, acknowledges or retries. JetStream containers issue their own pull requests, so that they can mark waiting messages as in progress
 * and nak those that they will not handle. {@code Decision} decides whether a message is acknowledged, and {@code Outcome} lists what can put a call in doubt.
 */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.listener;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
