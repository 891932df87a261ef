/** The file layer: a port that real files and the simulated disk of the tests implement. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.disk;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
