// TLS for a connection, with OpenSSL. The server's certificate is the benchmark's own, and is not verified.
#pragma once
#include "../common.h"
#include <openssl/err.h>
#include <openssl/ssl.h>

static SSL_CTX *tlsContext; // NULL: no TLS

static void enableTls(void) {
    tlsContext = SSL_CTX_new(TLS_client_method());
    SSL_CTX_set_ciphersuites(tlsContext, "TLS_AES_128_GCM_SHA256"); // the same for each kind of server
    SSL_CTX_set_read_ahead(tlsContext, 1);
    SSL_CTX_set_mode(tlsContext, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
}

static ssize_t asSystemCall(Conn *c, int result) {
    if (result > 0) return result;
    int error = SSL_get_error(c->layerState, result);
    ERR_clear_error(); // or the other connection would take it for its own
    errno = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? EAGAIN : ECONNRESET;
    return -1;
}

// Whether OpenSSL has read ahead, of which epoll knows nothing.
static int hasReadAhead(Conn *c) { return c->layer && SSL_has_pending(c->layerState); }

static ssize_t readTls(Conn *c, char *bytes, size_t room) {
    size_t total = 0;
    do {
        ssize_t n = asSystemCall(c, SSL_read(c->layerState, bytes + total, room - total));
        if (n < 0) return total ? (ssize_t)total : n;
        total += n;
    } while (total < room && hasReadAhead(c));
    return total;
}

static ssize_t writeTls(Conn *c, const char *bytes, size_t n) { return asSystemCall(c, SSL_write(c->layerState, bytes, n)); }

// Returns whether the handshake has succeeded. The socket must still block.
static int startTls(Conn *c) {
    static const Layer tls = {readTls, writeTls};
    c->layer = &tls;
    c->layerState = SSL_new(tlsContext);
    SSL_set_fd(c->layerState, c->fd);
    return asSystemCall(c, SSL_connect(c->layerState)) > 0;
}

static void endTls(Conn *c) {
    SSL_free(c->layerState);
    c->layer = c->layerState = NULL;
}
