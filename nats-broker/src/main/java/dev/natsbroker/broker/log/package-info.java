/** Where log lines go, in the forms of nats-server: standard error, a file, a syslog server. */
@NullMarked
package dev.natsbroker.broker.log;

import org.jspecify.annotations.NullMarked;
