package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.AsciiString;
import io.pika.core.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One request while it arrives: what its head asks for, its body, and the form of its response. */
final class Exchange {
  static final int MAX_BODY_BYTES = 10 << 20;
  static final int MAX_RESPONSE_BYTES = 32 << 20;

  private static final int MAX_TOKEN_BYTES = 2048;
  private static final int MAX_IDEMPOTENCY_KEY_CHARS = 255;
  private static final String BEARER = "Bearer ";
  private static final AsciiString ENCODING = AsciiString.cached("upstash-encoding");
  private static final AsciiString RESPONSE_FORMAT = AsciiString.cached("upstash-response-format");
  private static final AsciiString IDEMPOTENCY_KEY = AsciiString.cached("idempotency-key");
  private static final AsciiString AS_OF = AsciiString.cached("pika-as-of");
  private static final Set<HttpMethod> METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST,
      HttpMethod.PUT, HttpMethod.OPTIONS);

  private enum Format {
    TEXT, BASE64, RESP2
  }

  private final HttpRequest head;
  private final Target target;
  private final Format format;
  private ByteBuf body = Unpooled.buffer(0, MAX_BODY_BYTES);

  Exchange(HttpRequest head) throws HttpError {
    if (!METHODS.contains(head.method())) {
      throw new HttpError(HttpResponseStatus.METHOD_NOT_ALLOWED, "ERR use GET, HEAD, POST or PUT");
    }
    if (HttpUtil.getContentLength(head, 0L) > MAX_BODY_BYTES) {
      throw bodyTooLarge();
    }
    if (!head.headers().get(HttpHeaderNames.CONTENT_ENCODING, "identity").equalsIgnoreCase("identity")) {
      throw new HttpError(HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE, "ERR send the body uncompressed");
    }
    this.head = head;
    this.target = Target.parse(head.uri());
    this.format = format(head.headers().get(ENCODING, ""), head.headers().get(RESPONSE_FORMAT, "json"));
  }

  private static Format format(String encoding, String format) throws HttpError {
    boolean base64 = encoding.equalsIgnoreCase("base64");
    if (!base64 && !encoding.isEmpty()) {
      throw HttpError.badRequest("Upstash-Encoding must be base64");
    }
    if (format.equalsIgnoreCase("json")) {
      return base64 ? Format.BASE64 : Format.TEXT;
    }
    if (base64 || !format.equalsIgnoreCase("resp2")) {
      throw HttpError.badRequest("Upstash-Response-Format must be json, or resp2 without Upstash-Encoding");
    }
    return Format.RESP2;
  }

  private static HttpError bodyTooLarge() {
    return new HttpError(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
        "ERR the request body is larger than " + MAX_BODY_BYTES + " bytes");
  }

  HttpRequest head() {
    return head;
  }

  Target target() {
    return target;
  }

  boolean isHealthCheck() {
    return target.isHealth()
        && (head.method().equals(HttpMethod.GET) || head.method().equals(HttpMethod.HEAD));
  }

  Bytes token() throws HttpError {
    String header = head.headers().get(HttpHeaderNames.AUTHORIZATION, "");
    Bytes token = header.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? Bytes.of(header.substring(BEARER.length()).strip().getBytes(StandardCharsets.ISO_8859_1))
        : target.token();
    if (token == null || token.size() == 0 || token.size() > MAX_TOKEN_BYTES) {
      throw new HttpError(HttpResponseStatus.UNAUTHORIZED,
          "NOAUTH send the header Authorization: Bearer TOKEN");
    }
    return token;
  }

  @Nullable
  String idempotencyKey() throws HttpError {
    String key = head.headers().get(IDEMPOTENCY_KEY);
    if (key != null && (key.isEmpty() || key.length() > MAX_IDEMPOTENCY_KEY_CHARS)) {
      throw HttpError
          .badRequest("Idempotency-Key must have 1 to " + MAX_IDEMPOTENCY_KEY_CHARS + " characters");
    }
    return key;
  }

  @Nullable
  String asOf() {
    return head.headers().get(AS_OF);
  }

  boolean isBase64() { return format == Format.BASE64; }

  /** Borrows the content. */
  void append(ByteBuf content) throws HttpError {
    if (content.readableBytes() > body.maxWritableBytes()) {
      throw bodyTooLarge();
    }
    body.writeBytes(content);
  }

  int bodyBytes() {
    return body.readableBytes();
  }

  /** For a chunked body, the most that it may have. */
  int expectedBodyBytes() {
    return (int) HttpUtil.getContentLength(head, (long) MAX_BODY_BYTES);
  }

  void allocateBody() {
    if (HttpUtil.isContentLengthSet(head) && expectedBodyBytes() > body.capacity()) {
      body.capacity(expectedBodyBytes());
    }
  }

  private byte[] body() {
    return ByteBufUtil.getBytes(body, 0, body.readableBytes(), false);
  }

  /** Its fingerprint is equal for a request that is sent again, and empty without an idempotency key. */
  record Parsed(EncodedBatch batch, Bytes fingerprint) {}

  /** Parses the body and frees it. Any thread. */
  Parsed parse() throws HttpError {
    byte[] bytes = body();
    body = Unpooled.EMPTY_BUFFER;
    Batch batch = target.batch(bytes);
    if (format == Format.RESP2 && batch.kind() == Batch.Kind.TRANSACTION) {
      throw HttpError.badRequest("/multi-exec answers only in JSON");
    }
    Bytes fingerprint = idempotencyKey() == null
        ? Bytes.EMPTY
        : IdempotentResults.digest(head.uri().getBytes(StandardCharsets.ISO_8859_1), bytes,
            (format.name() + asOf()).getBytes(StandardCharsets.US_ASCII));
    return new Parsed(batch.encode(StatelessCommands::refusal), fingerprint);
  }

  /** Any thread. */
  Response response(Batch.Replies replies) {
    HttpResponseStatus status = replies.isFailure() ? HttpResponseStatus.BAD_REQUEST : HttpResponseStatus.OK;
    if (format == Format.RESP2) {
      return new Response(status, HttpHeaderValues.APPLICATION_OCTET_STREAM,
          Bytes.of(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(replies.all().toArray(byte[][]::new)))));
    }
    try {
      return new Response(status, Response.JSON,
          JsonReplies.of(replies, format == Format.BASE64, MAX_RESPONSE_BYTES));
    } catch (HttpError unwritable) {
      return unwritable.response();
    }
  }
}
