package dev.natsbroker.spring.result;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Collects a publisher to its end, so that its work is not cancelled and a late failure counts. */
final class EmittedValues implements Flow.Subscriber<Object> {
    /** An endless publisher must fail its message, not fill the heap. */
    private static final int VALUES_MAX = 100_000;

    private final List<Object> values = new ArrayList<>();
    private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

    private EmittedValues() {}

    /** Completes with null, with the only value, or with a message for each of several. */
    static CompletionStage<?> of(Flow.Publisher<?> publisher) {
        EmittedValues subscriber = new EmittedValues();
        publisher.subscribe(subscriber);
        return subscriber.result;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        result.whenComplete((value, failure) -> {
            if (failure != null) {
                subscription.cancel();
            }
        });
        subscription.request(VALUES_MAX + 1L);
    }

    @Override
    public void onNext(Object value) {
        values.add(value);
        if (values.size() > VALUES_MAX) {
            onError(new IllegalStateException("A listener has returned a publisher of more than " + VALUES_MAX
                    + " values; publish them with a template, and return only the completion"));
        }
    }

    @Override
    public void onError(Throwable failure) {
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        if (values.size() > 1) {
            result.complete(PendingResult.ofAll(values).map(ResultMessages::oneForEach));
        } else {
            result.complete(values.isEmpty() ? null : values.get(0));
        }
    }
}
