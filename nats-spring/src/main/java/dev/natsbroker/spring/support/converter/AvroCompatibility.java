package dev.natsbroker.spring.support.converter;

import org.apiguardian.api.API;

/**
 * What a new version of an Avro record has to be compatible with. A changed logical type is refused in each case.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public enum AvroCompatibility {
    /** It reads all earlier versions, and they read it. Senders and receivers can be deployed in any order. */
    FULL,
    /** It reads all earlier versions. Receivers have to be deployed first. */
    BACKWARD,
    /** It need not read earlier versions, nor they it. */
    NONE
}
