/**
 * Routes published messages to their receivers: matching, queue groups and fan-out.
 *
 * <p>The router gets the subject's {@code Receivers}, an immutable list, from its {@code MatchCache}. The entry is valid while two generation numbers
 * are unchanged: that of the literal subscriptions in the subject's stripe, and that of wildcard subscriptions. Short-lived inboxes therefore leave
 * other entries valid.
 *
 * <p>Other servers are receivers like clients, with the interest of their own clients as subscriptions. They get a message once, however many
 * subscriptions match ({@code RemoteDelivery}). A queue group member is chosen by distance first, then at random, with each server weighted by its
 * number of members. {@code MessageSource} says where a message came from, and so where it may still go.
 *
 * <p>A traced message is recognized on arrival by one search in its headers. It takes the path of {@code RemoteDelivery}, where
 * {@code TracedDelivery} records the outcome for each receiver. The control lane writes the report.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.routing;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
