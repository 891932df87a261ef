/**
 * Operator mode: the tokens by which operators vouch for accounts, and accounts for users.
 *
 * @see <a href="https://docs.nats.io/running-a-nats-service/configuration/securing_nats/jwt">Decentralized JWT authentication</a>
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jwt;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
