/** The command {@code nats-server doctor}. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.doctor;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
