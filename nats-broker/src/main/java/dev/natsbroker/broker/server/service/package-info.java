/** What a service of a broker is, and what all services share. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.service;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
