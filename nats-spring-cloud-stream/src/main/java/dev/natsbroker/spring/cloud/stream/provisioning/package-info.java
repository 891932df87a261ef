/** Maps destinations to subjects and streams. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream.provisioning;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
