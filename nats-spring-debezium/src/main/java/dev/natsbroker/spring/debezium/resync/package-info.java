/** The parts of a resync: which tables need one, the rows of a table, and the rows of its stream. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.debezium.resync;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
