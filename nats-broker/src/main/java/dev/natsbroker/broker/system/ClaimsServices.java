package dev.natsbroker.broker.system;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.jwt.AccountRegistry;
import dev.natsbroker.broker.jwt.ClaimsCheck;
import dev.natsbroker.broker.jwt.Deletion;
import dev.natsbroker.broker.jwt.InvalidClaimsException;
import dev.natsbroker.broker.jwt.TrustedOperators;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.refusal.RefusalCause;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores and returns account JWTs for {@code nsc push} and {@code nsc pull}. Used by one thread.
 */
record ClaimsServices(
        BrokerView view, ServerIdentity server, AccountRegistry accounts, Supplier<TrustedOperators> operators) {
    private static final int OK = 200;
    private static final int FAILED = 500;
    private static final String NO_ACCOUNT = "n/a";

    /**
     * Answers a request.
     *
     * @param name UPDATE, LIST, LOOKUP, DELETE or PACK
     * @param account the account that the subject names; null if it names none
     */
    List<byte[]> answer(String name, @Nullable String account, byte[] body) {
        String text = new String(body, StandardCharsets.UTF_8);
        return switch (name) {
            case "UPDATE" -> List.of(update(account, text));
            case "LIST" -> List.of(server.message("data", accounts.all().keySet()));
            case "LOOKUP" ->
                List.of(accounts.tokenOf(account == null ? "" : account).getBytes(StandardCharsets.UTF_8));
            case "DELETE" -> List.of(delete(text));
            default -> Arrays.equals(body, accounts.digest()) ? List.of(new byte[0]) : pack(body.length > 0);
        };
    }

    private byte[] update(@Nullable String account, String text) {
        try {
            check().requireUpdate(account, text, view::accountToken);
            AccountRegistry.Update update = accounts.update(account, text);
            return server.message("data", new Done(update.account(), OK, update.result()));
        } catch (InvalidClaimsException e) {
            return failure(e.account(), "jwt validation failed - " + e.getMessage());
        } catch (IllegalArgumentException e) {
            String shown = account == null ? ClaimsCheck.accountOf(text).orElse(NO_ACCOUNT) : account;
            return failure(shown, "jwt update resulted in error - " + e.getMessage());
        }
    }

    private byte[] delete(String text) {
        try {
            Deletion deletion = check().requestedDeletion(text);
            int kept = accounts.delete(deletion);
            String deleted = "deleted " + (deletion.accounts().size() - kept) + " accounts";
            return kept == 0
                    ? server.message("data", new Done(null, OK, deleted))
                    : failure(null, deleted + ", failed for " + kept + " - jwt was re-issued after the delete");
        } catch (IllegalArgumentException e) {
            return failure(
                    null, "delete accounts request by " + ClaimsCheck.senderOf(text) + " failed - " + e.getMessage());
        }
    }

    private byte[] failure(@Nullable String account, String description) {
        server.countError(RefusalCause.REQUEST_FAILED, description);
        return server.message("error", new Failed(account, FAILED, description));
    }

    private ClaimsCheck check() {
        return new ClaimsCheck(operators.get(), view.options(), view.now().getEpochSecond());
    }

    /**
     * All JWTs and deletions, each prefixed with its account, followed by an empty message.
     *
     * @param isForServer whether the request has a digest; {@code nsc pull} sends none, and would report each deletion as an error
     */
    private List<byte[]> pack(boolean isForServer) {
        List<byte[]> messages = new ArrayList<>();
        accounts.all()
                .forEach((account, token) -> messages.add((account + '|' + token).getBytes(StandardCharsets.UTF_8)));
        Map<String, String> deletions = isForServer ? accounts.deletions() : Map.of();
        deletions.forEach((account, request) ->
                messages.add((ClaimsSync.DELETED + account + '|' + request).getBytes(StandardCharsets.UTF_8)));
        messages.add(new byte[0]);
        return messages;
    }

    private record Done(@OmitEmpty @Nullable String account, int code, String message) {}

    private record Failed(@OmitEmpty @Nullable String account, int code, String description) {}
}
