/**
 * Opens the services of a broker, and takes them through start, reload, lame duck mode and stop.
 *
 * <p>Each port and feature is a {@code Service}. {@code Services} takes them through these steps, in the order of {@code BrokerRuntime.openServices}:
 *
 * <ul>
 *   <li>open: recover state, bind ports; a failure closes what is open.
 *   <li>{@code start}: accept and dial connections.
 *   <li>{@code prepareReload}: load and check; the changes are applied only if no service rejects them.
 *   <li>{@code stopAccepting}: close the client ports: the first step of lame duck mode and of a stop.
 *   <li>{@code enterLameDuckMode}, in reverse order: move clients and leaders to other servers.
 *   <li>{@code prepareStop}: store the MQTT sessions while JetStream still runs.
 *   <li>{@code stop}: finish work while the routes are still open.
 *   <li>{@code close}, in reverse order: release sockets and threads.
 * </ul>
 *
 * <p>MQTT and the console are <em>parts</em> ({@code Part}): each brings its port, its lines of {@code /varz}, its meters and its system requests
 * ({@code PartRequest}), and only the list {@code Services.PARTS} depends on its package. Their options are declared in {@code config}, and who may
 * log in at their ports is decided in {@code auth}.
 *
 * <p>Services read each other's public state through {@code BrokerView}. In the executable, the Spring context starts on the first request to the
 * actuator.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
