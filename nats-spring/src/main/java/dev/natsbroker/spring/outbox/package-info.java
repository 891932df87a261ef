/** An outbox and an inbox in the application's database. Needs spring-jdbc. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.outbox;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
