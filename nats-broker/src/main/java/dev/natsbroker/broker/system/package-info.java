/**
 * The server's system services and events: requests to {@code $SYS.REQ.>}, and events in the system account.
 *
 * <p>Account updates, reloads and kicks wait for no monitoring request.
 *
 * @see <a href="https://docs.nats.io/running-a-nats-service/configuration/sys_accounts">System events and services</a>
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.system;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
