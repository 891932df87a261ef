/**
 * The JetStream data model: configurations, requests and errors as immutable values with their JSON, and the rules that a configuration must
 * satisfy. Pure functions, no threads, no stored state.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.model;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
