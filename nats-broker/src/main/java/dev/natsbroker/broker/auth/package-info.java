/** Authentication and authorization: credentials, NKeys, users and permissions. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.auth;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
