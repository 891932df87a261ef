/** Serves Spring's endpoints on the broker's own monitoring port. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.web;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
