/** Message support classes shared by templates and listeners. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.support;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
