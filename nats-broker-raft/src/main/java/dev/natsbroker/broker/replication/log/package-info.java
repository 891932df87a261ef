/**
 * What a replica keeps on disk: its entries and its promises. Knows nothing of elections or of other servers.
 *
 * <pre>
 *   member            who this replica is, its vote, and where its log begins
 *   synced            up to which index the log has been on the device
 *   INDEX-SALT.log    the entries from INDEX on, up to where the next such file begins
 *   *.spare           forgotten files, which are written over
 *   damaged/          the files that were set aside last
 * </pre>
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.log;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
