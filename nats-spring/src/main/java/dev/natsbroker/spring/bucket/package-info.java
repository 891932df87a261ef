/** Support shared by key-value buckets and object stores: JetStream calls whose exceptions name the bucket. */
@NullMarked
package dev.natsbroker.spring.bucket;

import org.jspecify.annotations.NullMarked;
