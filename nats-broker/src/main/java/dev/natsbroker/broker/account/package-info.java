/**
 * Accounts: isolated subject spaces with their subscription index, mappings and limits.
 *
 * <p>The subscriptions of an account ({@code Interest}) are changed under a lock, and matched without one. Others {@code follow} all changes in
 * order, or {@code watch} single subjects.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.account;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
