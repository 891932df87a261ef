/**
 * The work of a client that jnats does not do, or not fast enough. No package but this and those below it extends jnats, parses for it, or relies on what it does not
 * promise; {@code ClientBorderTest} holds that line. At the start {@code ClientChecks} tries what it can without
 * a server, and fails if jnats differs. What the reader rejects, when it ends, and the order of writes are known only from tests.
 *
 * <table>
 *   <caption>What this package assumes of jnats</caption>
 *   <tr><th>assumption<th>test that would notice a change<th>feature of jnats that would retire it
 *   <tr><td>It passes those checks.
 *       <td>{@code InternalsTest}<td>none
 *   <tr><td>Its socket data ports can be extended, are configured by {@code afterConstruct}, and all input passes {@code read}.
 *       <td>{@code ReaderTest.shouldFilterWithoutAWriteTimeoutToo}, {@code ReaderTest.shouldKeepTheWriteTimeout}
 *       <td>a reader that skips what it cannot parse
 *   <tr><td>Its reader rejects no other headers and control lines than those that {@code HeaderBlocks} and {@code ControlLine} repair.
 *       <td>{@code InboundFilterTest.shouldLeaveNoHeaderBlockThatTheLibraryRejects}, {@code ForeignMessagesTest}
 *       <td>the same
 *   <tr><td>Each reader is one task of the reader executor, and a reader that ends without an exception is not replaced.
 *       <td>{@code ReaderTest.shouldReplaceAReaderThatHasFailed}, {@code ReaderTest.shouldReplaceAReaderThatHasEndedSilently}
 *       <td>a reconnect after any end of the reader
 *   <tr><td>Options tell whether their executors are the application's.
 *       <td>{@code ReaderTest.shouldReadOnTheApplicationsExecutorAndLeaveItRunning}<td>the same
 *   <tr><td>A subclass of {@code NatsMessage} that sets its protected fields, and has headers from {@code IncomingHeadersProcessor}, is a whole
 *       delivery.
 *       <td>{@code PacksTest.shouldShowAPackedMessageLikeASingleOne}<td>a public way to build a delivery
 *   <tr><td>A message is acknowledged once, as its field {@code lastAck} records, with the bodies of {@code AckType}.
 *       <td>{@code PacksTest.shouldTakeAnswersThroughAPackedMessageItself}<td>the same
 *   <tr><td>A pull request is a JSON object, to which a field can be appended.
 *       <td>{@code PacksTest.shouldAcknowledgeABatchWithOneMessage}<td>options for further fields of a pull request
 *   <tr><td>Its writer hands operations to the data port in the order in which they were published, and each connect has a new port.
 *       <td>{@code PackingSenderTest.shouldSendAndCountMessagesOfAllSizesInOrder}, {@code ProducerTest.shouldStoreAllInOrderThroughCutConnections}
 *       <td>publishing in bulk, and an option to discard the outgoing queue at a reconnect
 *   <tr><td>Its statistics can be counted up, and its headers are serialized with an empty line at the end.
 *       <td>the same, and {@code PackingSenderTest.shouldAddAnIdToPackedAndSingleMessagesAlike}<td>publishing in bulk
 *   <tr><td>Its reader queues all messages of one read before the next, and counts the bytes that each has on the wire.
 *       <td>{@code ReplyInboxTest.shouldCompleteARequestAfterEarlierMessagesAreQueued}, {@code ReplyInboxTest.shouldCountAsJnatsDoes}
 *       <td>a handler on the reader thread
 *   <tr><td>It skips a PING while its field {@code needPing} is false.
 *       <td>{@code ReplyInboxTest.shouldTakeAReplyAsASignOfLife}<td>a handler on the reader thread
 *   <tr><td>Its fields {@code mainInbox} and {@code inboxDispatcher} hold its subscription for replies, whose id outlasts a reconnect.
 *       <td>{@code ReplyInboxTest.shouldNeedNoFurtherSubscription}, {@code ReplyInboxTest.shouldKeepARequestOpenThroughAReconnect}
 *       <td>requests that share a write
 *   <tr><td>A dispatcher ignores a second subscription of its default handler to a subject, but refuses it during a drain.
 *       <td>{@code ReplyInboxTest.shouldNotSendARequestDuringADrain}<td>a status for a draining connection
 *   <tr><td>Copies of its headers share the lists in the field {@code valuesMap}, which {@code ValueLists} in {@code support} reads.
 *       <td>{@code MessageHeadersTest.shouldLeaveCopiedInstructionsBehindOnEveryWay}<td>an attachment that copies of headers keep
 *   <tr><td>A clone of a {@code PublishAck} with another sequence is a whole acknowledgement.
 *       <td>{@code AcknowledgedTest.shouldLookLikeASingleAcknowledgement}<td>a constructor from its fields
 *   <tr><td>It takes each server from its pool just before it connects, and secures the socket with a factory of the options' context.
 *       <td>{@code ServerNameTest.shouldRequireOfEachUrlItsOwnName}, {@code ServerNameTest.shouldVerifyAtEachReconnect}
 *       <td>a check that takes several names, and any host name
 *   <tr><td>It resolves and connects to the {@code getHost} of a pool's URL, and its builder passes all URLs through {@code servers}.
 *       <td>{@code ServerNameTest.shouldKeepTheLoginInTheUrlOfAnEscapedName}, {@code ServerUrlsTest}<td>URLs with any host name
 *   <tr><td>Its data port knows the connection, whose server information is the latest INFO when the pool is called.
 *       <td>{@code ServerNameTest.shouldFailOverToAServerOfTheGreeting}, {@code ServerNameTest.shouldFailOverToAnAnnouncedServer}
 *       <td>a pool that is given every announced server
 *   <tr><td>It writes the queue group of a subscription as it was given, also after a reconnect.
 *       <td>{@code QueueGroupNamesTest}<td>queue groups with any name that servers accept
 *   <tr><td>The classes in {@code ClientClasses} are those that connecting loads. A missing one only makes the start slower.
 *       <td>{@code ClientLibraryTest.shouldPreloadClassesThatExist}<td>none
 * </table>
 *
 * <p>Pulls need only the public API. {@code SinglePull} and {@code PullRequests} exist because jnats' {@code FetchConsumer} can leave its last
 * message behind, and its {@code consume} holds messages where they cannot be marked in progress.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.client;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
