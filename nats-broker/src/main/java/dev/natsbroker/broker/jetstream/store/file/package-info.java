/** The file store: its facade, and its loading, replay, checkpoints and repair. The format is in docs/internals/store-format.md. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
