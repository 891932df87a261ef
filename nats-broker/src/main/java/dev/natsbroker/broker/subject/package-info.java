/** Subjects: validation, wildcard matching, the index of subscriptions, and subject mappings. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.subject;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
