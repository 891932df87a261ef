/** Operating system integration of the server process: signals, the pid file and the ports file. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.process;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
