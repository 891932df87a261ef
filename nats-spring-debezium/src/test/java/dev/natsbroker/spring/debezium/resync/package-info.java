@NullMarked
package dev.natsbroker.spring.debezium.resync;

import org.jspecify.annotations.NullMarked;
