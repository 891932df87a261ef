package dev.natsbroker.spring.modulith;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.StreamMessageSpec;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.HeaderTexts;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.NatsMessage;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.ExpressionParser;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.messaging.Message;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.RoutingTarget;
import org.springframework.modulith.events.support.EventExternalizationTransport;
import org.springframework.util.Assert;

/** Publishes events to streams; a publication is complete when the stream has stored the message. Thread-safe. */
final class JetStreamTransport implements EventExternalizationTransport {
    private static final ParserContext TEMPLATE = new TemplateParserContext();
    /** Matches spaces, control characters, and a token that is a wildcard. */
    private static final Pattern NOT_IN_A_TOKEN = Pattern.compile("[ \\p{Cntrl}]|^[*>]\\z");

    private final ExpressionParser parser = new SpelExpressionParser();
    private final EventExternalizationConfiguration configuration;
    private final JetStreamOperations jetStream;
    private final EvaluationContext expressions;

    /** Creates a transport; expressions in targets may reference beans of {@code beanFactory}. */
    JetStreamTransport(
            EventExternalizationConfiguration configuration, JetStreamOperations jetStream, BeanFactory beanFactory) {
        this.configuration = configuration;
        this.jetStream = jetStream;
        StandardEvaluationContext context = new StandardEvaluationContext();
        context.setBeanResolver(new BeanFactoryResolver(beanFactory));
        this.expressions = context;
    }

    @Override
    public CompletableFuture<?> externalize(Object payload, RoutingTarget target) {
        String key = target.getKey() == null ? null : evaluate(target.getKey(), payload);
        StreamMessageSpec message = jetStream
                .to(subjectOf(payload, target, key))
                .payload(payload)
                .onFailure(StreamMessageSpec.OnFailure.CONTINUE);
        Map<String, Object> headers =
                payload instanceof Message<?> own ? own.getHeaders() : configuration.getHeadersFor(payload);
        if (!(payload instanceof Message<?>)) {
            CopiedHeaders.forEachToSend(
                    headers, (name, value) -> message.header(name, HeaderTexts.ofDeclared(name, value)));
        }
        if (key != null && !key.isEmpty() && !CopiedHeaders.haveOwnKey(headers)) {
            message.key(key);
        }
        return message.publishAsync().thenApply(JetStreamTransport::plain);
    }

    /** The result's class becomes a type argument of {@code EventExternalized}, and a subclass would not match listeners for {@link PublishAck}. */
    private static PublishAck plain(PublishAck ack) {
        byte[] json = Objects.requireNonNull(ack.getJv()).serialize();
        try {
            return new PublishAck(new NatsMessage("ack", null, json));
        } catch (IOException | JetStreamApiException e) {
            throw new IllegalStateException("The acknowledgement " + ack + " cannot be copied", e);
        }
    }

    /** The target, followed by the routing key if there is one, as tokens that subscribers and consumers can filter on. */
    private String subjectOf(Object payload, RoutingTarget target, @Nullable String key) {
        String subject = evaluate(target.getTarget(), payload);
        Assert.state(subject != null, () -> "Target '" + target.getTarget() + "' of event " + payload + " is null");
        return publishable(key == null || key.isEmpty() ? subject : subject + "." + key);
    }

    /** Event values may contain characters that are invalid in a subject, and such a publication would never complete. */
    private static String publishable(String subject) {
        return Arrays.stream(subject.split("\\.", -1))
                .map(token -> token.isEmpty()
                        ? "_"
                        : NOT_IN_A_TOKEN
                                .matcher(token)
                                .replaceAll(found ->
                                        "%%%02X".formatted((int) found.group().charAt(0))))
                .collect(Collectors.joining("."));
    }

    /**
     * Design note: Spring Modulith's own {@code BrokerRouting} detects expressions only at the beginning of a target or key, and would publish
     * to <code>orders.#{kind}</code> literally.
     */
    private @Nullable String evaluate(String text, Object payload) {
        return text.contains(TEMPLATE.getExpressionPrefix())
                ? parser.parseExpression(text, TEMPLATE).getValue(expressions, payload, String.class)
                : text;
    }
}
