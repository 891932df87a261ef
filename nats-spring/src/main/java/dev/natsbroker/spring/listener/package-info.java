/** Containers that receive messages and hand them to listeners. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.listener;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
