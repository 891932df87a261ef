/** An auth callout service that authenticates clients with the access tokens of an OpenID Connect provider. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.callout.oidc;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
