/** An auth callout service that authenticates clients with the access tokens of an OpenID Connect provider. */
@NullMarked
package dev.natsbroker.spring.callout.oidc;

import org.jspecify.annotations.NullMarked;
