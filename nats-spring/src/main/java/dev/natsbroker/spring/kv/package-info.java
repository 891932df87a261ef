/** Typed key-value buckets (ADR-8). */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.kv;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
