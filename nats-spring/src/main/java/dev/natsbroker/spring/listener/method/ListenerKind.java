package dev.natsbroker.spring.listener.method;

import org.apiguardian.api.API;

/**
 * What a listener method is called for, which decides what its arguments can get.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public enum ListenerKind {
    /** A message of a subscription or a service endpoint. */
    CORE,
    /** A message of a stream. */
    STREAM,
    /** Several messages of a stream. */
    BATCH,
    /** A change in a bucket. */
    BUCKET
}
