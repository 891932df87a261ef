/** The form of all work that outlives a request: named states, checked transitions, and a list for the operator. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.operation;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
