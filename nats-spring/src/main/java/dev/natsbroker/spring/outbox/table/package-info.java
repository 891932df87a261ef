/** The tables of outbox and inbox: where they are, the SQL of each database, and the formats of their rows. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.outbox.table;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
