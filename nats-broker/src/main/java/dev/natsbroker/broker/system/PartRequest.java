package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJsonException;
import java.util.List;

/** A system request that a part of the broker adds with {@link SystemServices#add}. */
public interface PartRequest {
    /** The last token of its subjects. */
    String name();

    /** The subjects on which an account may send it, after {@code $SYS.REQ.}. */
    List<String> subjectsOf(Account account);

    /**
     * The data of the response. Called on the worker of the {@link SystemContext}.
     *
     * @throws GoJsonException if the body of the request is invalid
     */
    Object answer(SystemRequest request);
}
