/** Protobuf, Avro and CloudEvents as the types of functions. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream.converter;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
