package dev.natsbroker.broker.auth;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Collects an HTTP response body, unless it is too long for an account JWT or an OCSP response. Called by one thread at a time. */
public final class LimitedBody<T> implements HttpResponse.BodySubscriber<T> {

    private static final int BYTES_MAX = 1 << 20;

    private final HttpResponse.BodySubscriber<T> body;
    private Flow.@Nullable Subscription subscription;
    private long length;

    public LimitedBody(HttpResponse.BodySubscriber<T> body) {
        this.body = body;
    }

    @Override
    public CompletionStage<T> getBody() {
        return body.getBody();
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        subscription = newSubscription;
        body.onSubscribe(newSubscription);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        for (ByteBuffer buffer : buffers) {
            length += buffer.remaining();
        }
        if (length <= BYTES_MAX) {
            body.onNext(buffers);
        } else if (subscription != null) {
            subscription.cancel();
            body.onError(new IOException("the response is longer than " + BYTES_MAX + " bytes"));
        }
    }

    @Override
    public void onError(Throwable failure) {
        body.onError(failure);
    }

    @Override
    public void onComplete() {
        body.onComplete();
    }
}
