/** What a factory does around its connection: it holds callers back at the start, reports events and errors, and drains at the end. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.core.connection;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
