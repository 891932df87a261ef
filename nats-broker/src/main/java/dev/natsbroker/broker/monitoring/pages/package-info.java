/** The monitoring pages and the sources of their data. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring.pages;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
