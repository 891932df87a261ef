package dev.natsbroker.broker.jetstream.peer;

/**
 * A type of remote call between servers.
 *
 * @param name identifies it on the wire
 * @param question the request type
 * @param answer the response type
 */
public record Call<Q, A>(String name, Class<Q> question, Class<A> answer) {

    /** The same call, addressed to one of several targets. */
    public Call<Q, A> about(String thing) {
        return new Call<>(name + ':' + thing, question, answer);
    }
}
