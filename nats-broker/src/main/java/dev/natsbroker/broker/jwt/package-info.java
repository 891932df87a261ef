/**
 * Operator mode: operators sign account JWTs, and accounts sign user JWTs.
 *
 * @see <a href="https://docs.nats.io/running-a-nats-service/configuration/securing_nats/jwt">Decentralized JWT authentication</a>
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jwt;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
