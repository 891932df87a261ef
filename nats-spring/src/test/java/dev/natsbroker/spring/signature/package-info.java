@NullMarked
package dev.natsbroker.spring.signature;

import org.jspecify.annotations.NullMarked;
