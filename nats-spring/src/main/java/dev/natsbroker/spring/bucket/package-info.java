/** Support shared by key-value buckets and object stores: JetStream calls whose exceptions name the bucket. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.bucket;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
