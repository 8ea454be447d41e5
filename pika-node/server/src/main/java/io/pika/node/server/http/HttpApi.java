package io.pika.node.server.http;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.ReferenceCountUtil;
import io.pika.core.memory.TenantMemory;
import io.pika.core.net.AllowedHosts;
import io.pika.core.topology.Topology;
import io.pika.node.engine.executor.Workers;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientServer;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.TlsHello;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** What the connections of a node's HTTP API share. Thread-safe. */
public final class HttpApi implements MeterBinder {
  private static final int MAX_HEAD_PART_BYTES = 16 << 10;
  private static final int HEAP_SHARE_OF_RESULTS = 16;
  private static final Response NOT_TLS = Response.error(HttpResponseStatus.BAD_REQUEST,
      "ERR this port does not use TLS; connect with http://");

  private final Predicate<Session> admits;
  private final Topology topology;
  private final TenantMemory memory;
  private final Workers workers;
  private final LongSupplier nanoTime;
  private final AllowedHosts hosts;
  private final IdempotentResults results;
  /** By the first digit of the status. */
  private final Map<Integer, LongAdder> responses = Map.of(2, new LongAdder(), 4, new LongAdder(), 5,
      new LongAdder());
  private final LongAdder replays = new LongAdder();
  private final LongAdder connections = new LongAdder();

  /** @param admits whether a session may still use its table */
  public HttpApi(Predicate<Session> admits, Topology topology, TenantMemory memory, Workers workers,
      LongSupplier nanoTime, AllowedHosts hosts) {
    this.hosts = hosts;
    this.admits = admits;
    this.topology = topology;
    this.memory = memory;
    this.workers = workers;
    this.nanoTime = nanoTime;
    this.results = new IdempotentResults(Runtime.getRuntime().maxMemory() / HEAP_SHARE_OF_RESULTS, nanoTime);
  }

  /** The protocol of one port. Its health checks call {@code isReady} on an event loop, so that must not block. */
  public ClientServer.Protocol protocol(BooleanSupplier isReady) {
    return new ClientServer.Protocol() {
      @Override
      public void addHandlers(ClientConnection client) {
        serve(client, isReady);
      }

      @Override
      public String refusal(String error) {
        return tooManyRequests(error);
      }
    };
  }

  private void serve(ClientConnection client, BooleanSupplier isReady) {
    client.memory().leaveReadingToTranslator();
    HttpConnection http = new HttpConnection(this, client, isReady);
    HttpRequestDecoder decoder = new HttpRequestDecoder(new HttpDecoderConfig()
        .setMaxInitialLineLength(MAX_HEAD_PART_BYTES).setMaxHeaderSize(MAX_HEAD_PART_BYTES)
        .setMaxChunkSize(64 << 10)) {
      private boolean isFirstRead = true;

      @Override
      public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
        if (http.discardsInput()) {
          ReferenceCountUtil.release(bytes);
          return;
        }
        if (isFirstRead && TlsHello.begins((ByteBuf) bytes)) {
          ReferenceCountUtil.release(bytes);
          http.abort(NOT_TLS);
          return;
        }
        isFirstRead = false;
        http.reading();
        super.channelRead(context, bytes);
      }
    };
    client.channel().pipeline().addLast(decoder, new Response.Encoder(), http);
    connections.increment();
    client.channel().closeFuture().addListener(_ -> connections.decrement());
  }

  private static String tooManyRequests(String error) {
    String body = JsonReplies.error(error).utf8();
    return "HTTP/1.1 429 Too Many Requests\r\ncontent-type: " + Response.JSON + "\r\ncontent-length: "
        + body.length() + "\r\nretry-after: 1\r\nconnection: close\r\n\r\n" + body;
  }

  /** An image, a script or a link sends no Origin, but browsers still say that it is of another site. */
  void checkHosts(HttpHeaders headers) throws HttpError {
    if (hosts.allowsAll()) {
      return;
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    String refusal = hosts.refusal(headers.get(HttpHeaderNames.HOST),
        origin == null && "cross-site".equals(headers.get("sec-fetch-site")) ? "null" : origin);
    if (refusal != null) {
      throw new HttpError(HttpResponseStatus.FORBIDDEN, "NOPERM " + refusal);
    }
  }

  Predicate<Session> admits() {
    return admits;
  }

  Topology topology() {
    return topology;
  }

  HttpMemory memoryOf(ClientConnection connection, Runnable whenEvicted) {
    return new HttpMemory(memory, connection, nanoTime, whenEvicted);
  }

  Workers workers() {
    return workers;
  }

  long nanoTime() {
    return nanoTime.getAsLong();
  }

  IdempotentResults results() {
    return results;
  }

  void countResponse(HttpResponseStatus status) {
    LongAdder count = responses.get(status.code() / 100);
    if (count != null) {
      count.increment();
    }
  }

  void countReplay() {
    replays.increment();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    responses.forEach(
        (digit, count) -> FunctionCounter.builder("pika.http.api.responses", count, LongAdder::doubleValue)
            .tag("status", digit + "xx").description("Responses of the HTTP API").register(registry));
    FunctionCounter.builder("pika.http.api.replays", replays, LongAdder::doubleValue)
        .description("Requests that did not run because their Idempotency-Key was known").register(registry);
    Gauge.builder("pika.http.api.connections", connections, LongAdder::doubleValue)
        .description("Open connections of the HTTP API, including event streams").register(registry);
  }
}
