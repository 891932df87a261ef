/** NATS support for Spring applications. This package contains the types shared by all subpackages. */
@NullMarked
package dev.natsbroker.spring;

import org.jspecify.annotations.NullMarked;
