/** Keys and single values as several blocks of the configuration have them, and what is wrong with them. */
@NullMarked
package dev.natsbroker.broker.config.value;

import org.jspecify.annotations.NullMarked;
