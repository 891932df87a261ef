/** Event loops and TCP connections without threads and sockets, on virtual time. Everything here belongs to the thread of the test. */
@NullMarked
package dev.natsbroker.broker.transport.simulation;

import org.jspecify.annotations.NullMarked;
