/** An outbox and an inbox in the application's database. Needs spring-jdbc. */
@NullMarked
package dev.natsbroker.spring.outbox;

import org.jspecify.annotations.NullMarked;
