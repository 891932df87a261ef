/**
 * Encryption at rest: a disk that encrypts every sector, the keys of a store, and its conversion to them.
 *
 * <p>A conversion stores a new data key with {@code converting} set, replaces each file through {@code .encrypting} in its directory, syncs the
 * directories, and stores the keys again without the previous one. After an interruption it skips the files that the new data key opens.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.encryption;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
