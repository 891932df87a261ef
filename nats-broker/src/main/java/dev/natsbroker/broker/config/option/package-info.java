/** How an option is declared, and what follows from a declaration: reading its value, checking it, and comparing it for a reload. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.config.option;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
