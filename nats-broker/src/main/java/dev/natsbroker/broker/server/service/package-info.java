/** The interface of a broker's services, and the state that they share. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.service;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
