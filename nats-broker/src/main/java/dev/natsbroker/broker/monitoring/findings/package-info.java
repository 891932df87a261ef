/** The one judgement of health: what is wrong, why, and what to do. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring.findings;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
