/** Accounts: isolated subject spaces with their subscription index, mappings and limits. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.account;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
