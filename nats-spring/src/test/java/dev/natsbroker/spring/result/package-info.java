@NullMarked
package dev.natsbroker.spring.result;

import org.jspecify.annotations.NullMarked;
