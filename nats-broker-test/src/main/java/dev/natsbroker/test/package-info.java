/** An embedded broker for JUnit and Spring tests, with virtual time, fault injection and assertions. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.test;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
