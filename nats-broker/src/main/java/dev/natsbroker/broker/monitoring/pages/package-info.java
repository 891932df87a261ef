/** The monitoring pages: what each shows, and where that comes from. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring.pages;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
