package dev.natsbroker.broker.jetstream.peer;

/**
 * A question that one server asks another.
 *
 * @param name tells it from all others on the wire
 * @param question what is asked
 * @param answer what is answered
 */
public record Call<Q, A>(String name, Class<Q> question, Class<A> answer) {

    /** The same question about one of several things. */
    public Call<Q, A> about(String thing) {
        return new Call<>(name + ':' + thing, question, answer);
    }
}
