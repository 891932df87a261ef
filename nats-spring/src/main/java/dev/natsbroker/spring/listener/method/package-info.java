/**
 * Invocation of listener methods. Arguments are resolved with Spring's messaging annotations, at no cost for those that a method does not
 * declare.
 */
@NullMarked
package dev.natsbroker.spring.listener.method;

import org.jspecify.annotations.NullMarked;
