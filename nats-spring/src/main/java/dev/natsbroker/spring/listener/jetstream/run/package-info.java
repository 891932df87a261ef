/** The container, which sets up the consumers and joins the stages of a listener: source, queue, admit, call, decide and answer. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.run;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
