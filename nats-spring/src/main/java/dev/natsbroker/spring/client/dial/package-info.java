/**
 * How a connection finds its server and verifies the server's name. jnats replaces a name by an IP address before it connects, and checks only
 * who has signed a certificate.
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
