/** NATS support for Spring applications. This package contains the types shared by all subpackages. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
