/** State that input and output bindings share, and access to the functions between them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream.binding;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
