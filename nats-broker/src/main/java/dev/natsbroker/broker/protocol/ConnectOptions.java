package dev.natsbroker.broker.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The options of a client's CONNECT. A second CONNECT is merged over the first: absent fields keep their values.
 *
 * @param verbose whether the client wants {@code +OK}
 * @param pedantic whether publish subjects are checked
 * @param echo whether the connection receives its own messages
 * @param headers whether the client supports headers
 * @param noResponders whether the client wants a 503 status for a request without subscribers
 * @param protocol 1 if the client supports asynchronous INFO
 * @param proxySig signature of the nonce by a proxy
 * @param accountGiven whether {@code account} or {@code new_account} was used, which is rejected
 */
public record ConnectOptions(
        boolean verbose,
        boolean pedantic,
        boolean echo,
        boolean headers,
        boolean noResponders,
        int protocol,
        @Nullable String name,
        @Nullable String lang,
        @Nullable String version,
        @Nullable String user,
        @Nullable String pass,
        @Nullable String authToken,
        @Nullable String jwt,
        @Nullable String nkey,
        @Nullable String sig,
        @Nullable String proxySig,
        boolean accountGiven) {
    /** The defaults, for a client that sends no CONNECT or omits all fields. */
    public static final ConnectOptions DEFAULTS = new ConnectOptions(
            true, true, true, false, false, 0, null, null, null, null, null, null, null, null, null, null, false);

    /** Returns a copy with the given user, password, token and JWT. */
    public ConnectOptions withLogin(
            @Nullable String newUser, @Nullable String newPass, @Nullable String newToken, @Nullable String newJwt) {
        return new ConnectOptions(
                verbose,
                pedantic,
                echo,
                headers,
                noResponders,
                protocol,
                name,
                lang,
                version,
                newUser,
                newPass,
                newToken,
                newJwt,
                nkey,
                sig,
                proxySig,
                accountGiven);
    }
}
