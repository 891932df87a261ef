/**
 * Invocation of listener methods. Arguments are resolved with Spring's messaging annotations, at no cost for those that a method does not
 * declare.
 */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.listener.method;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
