package dev.natsbroker.broker.websocket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionData;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionFilter;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionFilterProvider;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionUtil;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketServerExtension;
import io.netty.handler.codec.http.websocketx.extensions.compression.PerMessageDeflateServerExtensionHandshaker;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Per-message compression for one connection. Each message is compressed independently, so that an idle connection needs no compression state.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc7692">RFC 7692</a>
 */
final class Compression {
    private static final String EXTENSION = "permessage-deflate";
    private static final String SERVER_WINDOW = "server_max_window_bits";

    /** The server's response to any acceptable offer. */
    static final String AGREED = EXTENSION + "; server_no_context_takeover; client_no_context_takeover";

    private static final WebSocketExtensionData AGREEMENT =
            WebSocketExtensionUtil.extractExtensions(AGREED).get(0);

    private static final int FASTEST = 1;
    /** Smaller messages are sent uncompressed. */
    private static final int WORTHWHILE_BYTES = 64;

    private static final WebSocketExtensionFilterProvider FILTERS = new WebSocketExtensionFilterProvider() {
        @Override
        public WebSocketExtensionFilter encoderFilter() {
            return frame -> frame.content().readableBytes() <= WORTHWHILE_BYTES;
        }

        @Override
        public WebSocketExtensionFilter decoderFilter() {
            return WebSocketExtensionFilter.NEVER_SKIP;
        }
    };

    private final WebSocketServerExtension extension;

    private Compression(WebSocketServerExtension extension) {
        this.extension = extension;
    }

    /**
     * Negotiates the compression that the client offers; null if it offers none, or only with a smaller window than the server's.
     *
     * @param inflatedMax the maximum decompressed size of a client frame, in bytes
     */
    static @Nullable Compression of(HttpHeaders request, int inflatedMax) {
        String offers = String.join(",", request.getAll(HttpHeaderNames.SEC_WEBSOCKET_EXTENSIONS));
        if (Stream.of(offers.split(",")).noneMatch(Compression::isAcceptable)) {
            return null;
        }
        WebSocketServerExtension extension = new PerMessageDeflateServerExtensionHandshaker(
                        FASTEST,
                        false,
                        PerMessageDeflateServerExtensionHandshaker.MAX_WINDOW_SIZE,
                        true,
                        true,
                        PerMessageDeflateServerExtensionHandshaker.MAX_WINDOW_SIZE,
                        PerMessageDeflateServerExtensionHandshaker.DEFAULT_MEM_LEVEL,
                        FILTERS,
                        inflatedMax)
                .handshakeExtension(AGREEMENT);
        return extension == null ? null : new Compression(extension);
    }

    /** Netty's parser of offers fails on one without a name. */
    private static boolean isAcceptable(String offer) {
        return offer.split(";", 2)[0].strip().equalsIgnoreCase(EXTENSION) && !offer.contains(SERVER_WINDOW);
    }

    /** Adds the compression handlers to the pipeline. */
    void addBefore(ChannelHandlerContext handler) {
        handler.pipeline()
                .addBefore(handler.name(), "ws-inflate", extension.newExtensionDecoder())
                .addBefore(handler.name(), "ws-deflate", extension.newExtensionEncoder());
    }
}
