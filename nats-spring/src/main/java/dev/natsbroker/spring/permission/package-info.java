/** The permissions that an application needs on its server, and those that it is denied. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.permission;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
