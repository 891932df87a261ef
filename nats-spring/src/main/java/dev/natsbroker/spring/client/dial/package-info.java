/**
 * How a connection finds its server and verifies the server's name. jnats has a check of its own, but that takes one name for each server and
 * none with an underscore. It also ignores the servers of a greeting that precedes TLS.
 *
 * <p>{@code Dialer} adds two parts to a connection's options. {@code DialingPool} knows which server is being tried, and
 * {@code NameCheckingContext} asks it for the names that this server may prove. Neither replaces the data port, so proxies, WebSocket and an
 * application's own data port work as usual.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.client.dial;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
