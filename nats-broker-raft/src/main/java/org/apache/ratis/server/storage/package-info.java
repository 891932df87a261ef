/** Our one class in a package of Ratis, which demands a subclass of its storage, and has only a package-private constructor for that. */
@API(status = API.Status.INTERNAL)
@NullMarked
package org.apache.ratis.server.storage;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
