/** Pull requests, and what answers them: statuses, single messages and packs. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.client.pull;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
