/** The service that sets up accounts, subject mappings, exports and imports. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.accounts;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
