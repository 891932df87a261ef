/** The service that holds the rules of authentication, with auth callouts and account resolvers. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.auth;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
