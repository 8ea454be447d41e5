package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import io.pika.core.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;

/** A complete response. Every origin may read it, because a request is authorized by its token alone and never by a cookie. */
record Response(HttpResponseStatus status, AsciiString type, Bytes body) {
  static final AsciiString JSON = AsciiString.cached("application/json; charset=utf-8");
  static final Response PREFLIGHT = new Response(HttpResponseStatus.NO_CONTENT, JSON, Bytes.of(""));
  static final Response HEALTHY = new Response(HttpResponseStatus.OK, JSON, Bytes.of("{\"result\":\"OK\"}"));
  static final Response NOT_READY = error(HttpResponseStatus.SERVICE_UNAVAILABLE,
      "ERR this gateway is starting or stopping");

  private static final String METHODS = "GET, HEAD, POST, PUT, OPTIONS";
  private static final AsciiString ANY = AsciiString.cached("*");
  private static final AsciiString SYNC_TOKEN = AsciiString.cached("upstash-sync-token");
  private static final byte[] CONSTANT_HEADERS = "cache-control: no-store\r\nx-content-type-options: nosniff\r\n"
      .getBytes(StandardCharsets.US_ASCII);
  /** No header holds text from a request. */
  private static final HttpHeadersFactory HEADERS = DefaultHttpHeadersFactory.headersFactory()
      .withValidation(false);

  static Response error(HttpResponseStatus status, String message) {
    return new Response(status, JSON, JsonReplies.error(message));
  }

  /** @param forBrowser false if the request is known to have no {@code Origin}, which saves two headers */
  FullHttpResponse encode(boolean forBrowser) {
    FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
        Unpooled.wrappedBuffer(body.array()), HEADERS.newHeaders(), EmptyHttpHeaders.INSTANCE);
    // Reads are consistent without the sync token, but clients expect a new one after each write.
    HttpHeaders headers = response.headers().add(HttpHeaderNames.CONTENT_TYPE, type)
        .add(HttpHeaderNames.CONTENT_LENGTH, AsciiString.of(Integer.toString(body.size())))
        .add(SYNC_TOKEN, AsciiString.of(Long.toHexString(ThreadLocalRandom.current().nextLong())));
    if (forBrowser) {
      headers.add(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, ANY)
          .add(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, SYNC_TOKEN);
    }
    if (status.equals(HttpResponseStatus.NO_CONTENT)) {
      headers.add(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, METHODS)
          .add(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "authorization, *")
          .addInt(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, 7200);
    } else if (status.equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
      headers.add(HttpHeaderNames.ALLOW, METHODS);
    } else if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
      headers.add(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    } else if (status.equals(HttpResponseStatus.TOO_MANY_REQUESTS)) {
      headers.addInt(HttpHeaderNames.RETRY_AFTER, 1);
    }
    return response;
  }

  /** The head of server-sent events, which end with the connection. */
  static HttpResponse eventStream() {
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, HEADERS);
    response.headers().add(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_EVENT_STREAM)
        .add(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, ANY)
        .add(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE).add("x-accel-buffering", "no");
    return response;
  }

  /** Adds the headers that all final responses have, in one write. */
  static final class Encoder extends HttpResponseEncoder {
    @Override
    protected void encodeHeaders(HttpHeaders headers, ByteBuf out) {
      if (!headers.isEmpty()) {
        super.encodeHeaders(headers, out);
        out.writeBytes(CONSTANT_HEADERS);
      }
    }
  }
}
