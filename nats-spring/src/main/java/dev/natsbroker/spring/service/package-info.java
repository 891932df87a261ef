/** Services with discovery and statistics, based on the NATS services protocol (ADR-32). */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.service;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
