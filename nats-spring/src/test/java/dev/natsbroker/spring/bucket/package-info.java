/** Tests of what key-value buckets and object stores share. */
@NullMarked
package dev.natsbroker.spring.bucket;

import org.jspecify.annotations.NullMarked;
