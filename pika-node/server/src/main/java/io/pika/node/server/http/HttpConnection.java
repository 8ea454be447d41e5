package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.pika.core.bytes.Bytes;
import io.pika.node.gateway.region.Translator;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientMemory;
import io.pika.node.server.socket.ReadBuffers;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one HTTP connection in turn. It stands in front of the {@link ClientConnection}, so the limits on RESP clients
 * apply. On the channel's event loop.
 */
final class HttpConnection extends ChannelDuplexHandler implements Translator {
  private static final int MAX_PIPELINED_PARTS = 512;
  /** Reading stops at the first such part, unless the client has closed its side. */
  private static final int MAX_PIPELINED_BYTES = 256 << 10;
  /** Replies beyond this size are reserved before more of them are fetched. */
  private static final int UNRESERVED_REPLY_BYTES = 128 << 10;
  /** The index of the channel's user-defined writability that stops the replies. */
  private static final int NO_MEMORY = 1;
  private static final byte[] KEEP_ALIVE = ":\n\n".getBytes(StandardCharsets.US_ASCII);
  private static final Response INTERRUPTED = Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE,
      "ERR the connection closed during the request; its commands may have run");

  /** Each state but RUNNING ends after its time; that of commands is the dispatcher's to bound. */
  private enum State {
    IDLE(75), HEAD(10), BODY(30), RUNNING(Integer.MAX_VALUE), STREAMING(15),
    /** The last response is written. Closing with unread input would reset the connection, and could lose that response. */
    CLOSING(2);

    private final long nanos;

    State(int seconds) {
      this.nanos = Duration.ofSeconds(seconds).toNanos();
    }
  }

  private final HttpApi api;
  private final ClientConnection connection;
  private final BooleanSupplier isReady;
  /** Parts of requests that were sent before the current one was answered. */
  private final ArrayDeque<HttpObject> pipelined = new ArrayDeque<>();
  private int pipelinedBytes;
  @SuppressWarnings("NullAway.Init") // These three are set when the handler is added.
  private ChannelHandlerContext context;
  @SuppressWarnings("NullAway.Init") private RespClient client;
  @SuppressWarnings("NullAway.Init") private TokenLogin login;
  private State state = State.HEAD;
  private volatile long deadlineNanos;
  private @Nullable Exchange exchange;
  private boolean isLoggedIn;
  private IdempotentResults.@Nullable Claim claim;
  private boolean isLast;
  private final HttpMemory memory;
  private final Conversions conversions;
  private final EventEncoder events = new EventEncoder();
  private boolean isBodyReserved;

  HttpConnection(HttpApi api, ClientConnection connection, BooleanSupplier isReady) {
    this.api = api;
    this.isReady = isReady;
    this.connection = connection;
    this.memory = api.memoryOf(connection, () -> abort(outOfMemory()));
    this.conversions = new Conversions(api.workers(), connection, memory, this::conversionFailed);
    enter(State.HEAD);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
    client = new RespClient(added, this::unrequested);
    login = new TokenLogin(connection, client, api.admits(), api.topology());
  }

  private void enter(State next) {
    state = next;
    deadlineNanos = api.nanoTime() + next.nanos;
  }

  /** No further request will be served, so decoding what the client still sends would only take time from others. */
  boolean discardsInput() {
    return state == State.CLOSING || (isLast && state.compareTo(State.BODY) > 0);
  }

  /** Bytes have arrived, which may be too few to decode. */
  void reading() {
    if (state == State.IDLE) {
      enter(State.HEAD);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext unused, Object message) {
    if (!pipelined.isEmpty()) {
      // Input may be dropped only behind a running request, or a body could lose its middle.
      takePipelined();
    }
    if (state == State.CLOSING || state.compareTo(State.BODY) <= 0) {
      take((HttpObject) message);
    } else if (isLast || pipelined.size() == MAX_PIPELINED_PARTS || pipelinedBytes > MAX_PIPELINED_BYTES) {
      // Clients repeat the pipelined requests that a closed connection has not answered.
      isLast = true;
      ReferenceCountUtil.release(message);
    } else {
      pipelined.add((HttpObject) message);
      pipelinedBytes += bodyBytes(message);
      context.channel().config().setAutoRead(false);
    }
  }

  private static int bodyBytes(Object part) {
    return part instanceof HttpContent content ? content.content().readableBytes() : 0;
  }

  /** The {@link RespClient} ends each of its own writes. */
  @Override
  public void channelReadComplete(ChannelHandlerContext unused) {}

  private void take(HttpObject part) {
    try {
      if (state != State.CLOSING && part.decoderResult().isFailure()) {
        throw undecodable(part.decoderResult().cause());
      }
      if (state != State.CLOSING && part instanceof HttpRequest head) {
        api.checkHosts(head.headers());
        begin(new Exchange(head));
      }
      if (state == State.BODY && exchange != null && part instanceof HttpContent content) {
        append(exchange, content);
      }
    } catch (HttpError refused) {
      abort(refused.response());
    } finally {
      ReferenceCountUtil.release(part);
    }
  }

  private static HttpError undecodable(Throwable cause) {
    return switch (cause) {
      case TooLongHttpLineException _ ->
        new HttpError(HttpResponseStatus.REQUEST_URI_TOO_LONG,
            "ERR the URL is too long; send the command as JSON");
      case TooLongHttpHeaderException _ ->
        new HttpError(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "ERR the headers are too long");
      default -> HttpError.badRequest("the request is not valid HTTP/1.1");
    };
  }

  private void begin(Exchange begun) throws HttpError {
    exchange = begun;
    isBodyReserved = false;
    enter(State.BODY);
    isLoggedIn = begun.head().method().equals(HttpMethod.OPTIONS) || begun.isHealthCheck();
    if (!isLoggedIn) {
      login.ensure(begun.token(), error -> loggedIn(begun, error));
    }
  }

  private void loggedIn(Exchange current, @Nullable HttpError error) {
    if (state == State.CLOSING) {
      return;
    }
    if (error != null) {
      abort(error.response());
      return;
    }
    isLoggedIn = true;
    if (state == State.RUNNING) {
      run(current);
      return;
    }
    readBody(current);
    if (HttpUtil.is100ContinueExpected(current.head())) {
      send(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private void append(Exchange current, HttpContent content) throws HttpError {
    current.append(content.content());
    memory.holds(current.bodyBytes());
    boolean isWhole = content instanceof LastHttpContent;
    if (isBodyReserved) {
      memory.awaitsBody(!isWhole);
    }
    if (!isWhole) {
      readBody(current);
      return;
    }
    enter(State.RUNNING);
    if (isLoggedIn) {
      run(current);
    }
  }

  /** A large body is read only after the login, when its tenant has the memory to parse it. */
  private void readBody(Exchange current) {
    if (state != State.BODY || current != exchange) {
      return;
    }
    boolean isSmall = current.bodyBytes() <= ClientMemory.UNRESERVED_BYTES;
    if (!isSmall && !isBodyReserved && isLoggedIn && memory
        .reserve((long) HttpMemory.PER_BODY_BYTE * current.expectedBodyBytes(), () -> readBody(current))) {
      isBodyReserved = true;
      memory.awaitsBody(true);
      current.allocateBody();
      enter(State.BODY);
    }
    context.channel().config().setAutoRead(isSmall || isBodyReserved);
  }

  private Response outOfMemory() {
    return Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE,
        "ERR the gateway's memory for clients is full"
            + (state == State.BODY ? "" : "; the commands may have run"));
  }

  private void conversionFailed(Response response) {
    if (state == State.STREAMING) {
      closeNow();
    } else {
      respond(response);
    }
  }

  private void run(Exchange current) {
    Request subscription = current.target().subscription();
    try {
      if (current.head().method().equals(HttpMethod.OPTIONS)) {
        respond(Response.PREFLIGHT);
      } else if (current.isHealthCheck()) {
        respond(isReady.getAsBoolean() ? Response.HEALTHY : Response.NOT_READY);
      } else if (subscription != null) {
        client.call(List.of(subscription),
            replies -> subscribed(current, replies.getFirst(), this::streamMessages));
      } else if (current.target().isChangeStream()) {
        ChangeStream changes = new ChangeStream(current);
        client.call(List.of(changes.firstCall()),
            replies -> subscribed(current, replies.getFirst(), reply -> stream(changes, reply)));
      } else {
        conversions.run(current.bodyBytes(), current::parse, parsed -> runBatch(current, parsed));
      }
    } catch (HttpError refused) {
      respond(refused.response());
    }
  }

  private void runBatch(Exchange current, Exchange.Parsed parsed) {
    memory.release();
    try {
      if (state == State.CLOSING || !isFirstAttempt(current, parsed.fingerprint())) {
        return;
      }
    } catch (HttpError refused) {
      respond(refused.response());
      return;
    }
    EncodedBatch batch = parsed.batch();
    Batch.Kind kind = batch.kind();
    String time = current.asOf();
    if (time == null) {
      batch.run(client, replies -> ran(current, kind, replies));
      return;
    }
    memory.holds(batch.requests().readableBytes());
    batch.runAsOf(time, client, replies -> client.call(List.of(Request.of("PKASOF", "NOW")), returned -> {
      isLast |= Resp.isError(returned.getFirst());
      ran(current, kind, replies);
    }));
  }

  /** The next call waits until the client has taken these events. */
  private void stream(ChangeStream changes, byte[] reply) {
    boolean isError = Resp.isError(reply);
    conversions.run(reply.length, () -> changes.events(reply), encoded -> {
      release();
      if (state != State.STREAMING) {
        return;
      }
      context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(encoded))).addListener(written -> {
        if (written.isSuccess() && !isError) {
          client.call(List.of(changes.nextCall()), replies -> stream(changes, replies.getFirst()));
        } else {
          context.executor().execute(this::closeNow);
        }
      });
      connection.memory().update();
    });
  }

  private void streamMessages(byte[] confirmation) {
    writeEvents(Unpooled.wrappedBuffer(confirmation));
    client.streamTo(this::writeEvents);
  }

  private void writeEvents(ByteBuf resp) {
    if (state == State.STREAMING && resp.isReadable()) {
      context.write(new DefaultHttpContent(Unpooled.wrappedBuffer(events.encode(resp))))
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
  }

  /** Otherwise the request gets the response of the first attempt. */
  private boolean isFirstAttempt(Exchange current, Bytes fingerprint) throws HttpError {
    String key = current.idempotencyKey();
    if (key == null) {
      return true;
    }
    IdempotentResults.Claim made = api.results().claim(login.tenant(), current.token(), key, fingerprint);
    if (made.isFirst()) {
      claim = made;
    } else {
      api.countReplay();
      var _ = made.response().thenAcceptAsync(this::respond, context.executor());
    }
    return made.isFirst();
  }

  private void ran(Exchange current, Batch.Kind kind, Batch.Replies replies) {
    if (replies.isFailure() && kind == Batch.Kind.TRANSACTION) {
      login.forget();
    }
    conversions.run(replies.bytes(), () -> current.response(replies), this::respond);
  }

  private void subscribed(Exchange current, byte[] confirmation, Consumer<byte[]> firstEvents) {
    if (Resp.isError(confirmation) || current.head().method().equals(HttpMethod.HEAD) || isLast) {
      abort(current.response(Batch.Replies.of(confirmation)));
    } else if (state == State.RUNNING) {
      enter(State.STREAMING);
      api.countResponse(HttpResponseStatus.OK);
      send(Response.eventStream());
      firstEvents.accept(confirmation);
    }
  }

  private void unrequested(byte[] reply) {
    abort(Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, Resp.text(reply)));
  }

  /** Takes the replies of the {@link ClientConnection}. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Netty returns the caller's own promise.
  public void write(ChannelHandlerContext unused, Object message, ChannelPromise promise) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      if (state != State.CLOSING && bytes.isReadable()) {
        receive(bytes);
      }
    } catch (HttpError refused) {
      abort(refused.response());
    } finally {
      bytes.release();
    }
    if (!promise.isVoid()) {
      context.write(Unpooled.EMPTY_BUFFER, promise);
    }
  }

  private void receive(ByteBuf bytes) throws HttpError {
    long held = client.heldBytes() + bytes.readableBytes();
    requireFit(held);
    if (!client.isStreaming()) {
      memory.holds(HttpMemory.PER_REPLY_BYTE * held);
    }
    client.received(bytes);
    if (state != State.CLOSING && client.replyBytes() > UNRESERVED_REPLY_BYTES) {
      requireFit(client.replyBytes());
      reserveReplies();
    }
  }

  private static void requireFit(long replyBytes) throws HttpError {
    if (replyBytes > Exchange.MAX_RESPONSE_BYTES) {
      throw JsonReplies.tooLarge(Exchange.MAX_RESPONSE_BYTES);
    }
  }

  /** Without the memory, the channel is unwritable, which stops the connection's commands and long replies. */
  private void reserveReplies() {
    long bytes = state == State.CLOSING ? 0 : memory.reservationFor(client);
    boolean granted = memory.reserve(bytes, this::reserveReplies);
    if (granted) {
      client.makeRoom();
    }
    ChannelOutboundBuffer output = context.channel().unsafe().outboundBuffer();
    if (output != null) {
      output.setUserDefinedWritability(NO_MEMORY, granted);
    }
  }

  /** Answers, and takes no more requests. An event stream has no way to report an error. */
  void abort(Response response) {
    isLast = true;
    if (state == State.STREAMING) {
      closeNow();
    } else {
      respond(response);
    }
  }

  private void respond(Response response) {
    settleClaim(response);
    if (state == State.CLOSING) {
      return;
    }
    release();
    HttpRequest head = exchange == null ? null : exchange.head();
    // The dispatcher holds back commands while responses are unread. Preflights, refusals and replays would pile up.
    isLast |= head == null || !HttpUtil.isKeepAlive(head) || !context.channel().isWritable();
    FullHttpResponse encoded = response
        .encode(head == null || head.headers().contains(HttpHeaderNames.ORIGIN));
    HttpUtil.setKeepAlive(encoded.headers(), head == null ? HttpVersion.HTTP_1_1 : head.protocolVersion(),
        !isLast);
    if (head != null && head.method().equals(HttpMethod.HEAD)) {
      encoded.content().clear();
    }
    boolean isRead = state == State.RUNNING && pipelined.isEmpty();
    exchange = null;
    enter(isLast ? State.CLOSING : State.IDLE);
    api.countResponse(response.status());
    ChannelFuture written = context.writeAndFlush(encoded);
    if (response.body().size() > ReadBuffers.TINY_BYTES) {
      connection.memory().update();
    }
    if (isLast) {
      client.discard();
      // A slow client may take long over a large response.
      deadlineNanos = api.nanoTime() + State.IDLE.nanos;
      written.addListener(isRead ? ChannelFutureListener.CLOSE : _ -> enter(State.CLOSING));
      context.channel().config().setAutoRead(true);
    } else if (!pipelined.isEmpty()) {
      context.executor().execute(this::takePipelined);
    } else {
      context.channel().config().setAutoRead(true);
    }
  }

  private void takePipelined() {
    while (!pipelined.isEmpty() && state.compareTo(State.BODY) <= 0) {
      pipelinedBytes -= bodyBytes(pipelined.element());
      take(pipelined.remove());
    }
    if (exchange != null && state == State.BODY) {
      readBody(exchange);
    } else if (pipelined.isEmpty()) {
      context.channel().config().setAutoRead(true);
    }
  }

  private void settleClaim(Response response) {
    if (claim != null) {
      api.results().complete(claim, response);
      claim = null;
    }
  }

  private void release() {
    ChannelOutboundBuffer output = context.channel().unsafe().outboundBuffer();
    if (output != null) {
      output.setUserDefinedWritability(NO_MEMORY, true);
    }
    memory.release();
  }

  private void send(Object message) {
    context.writeAndFlush(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private void closeNow() {
    enter(State.CLOSING);
    connection.cut();
  }

  @Override
  public void checkDeadline() {
    if (api.nanoTime() - deadlineNanos > 0) {
      context.executor().execute(this::expire);
    }
  }

  private void expire() {
    if (api.nanoTime() - deadlineNanos <= 0) {
      return;
    }
    switch (state) {
      case HEAD, BODY ->
        abort(memory.isWaiting()
            ? outOfMemory()
            : Response.error(HttpResponseStatus.REQUEST_TIMEOUT, "ERR the request arrived too slowly"));
      case STREAMING -> {
        enter(State.STREAMING);
        if (!events.isWithinEvent()) {
          send(new DefaultHttpContent(Unpooled.wrappedBuffer(KEEP_ALIVE)));
        }
      }
      case IDLE, RUNNING, CLOSING -> closeNow();
    }
  }

  @Override
  public void drain() {
    context.executor().execute(() -> {
      isLast = true;
      if (state == State.IDLE || state == State.HEAD || state == State.STREAMING) {
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        enter(State.CLOSING);
      }
    });
  }

  /** A client that has closed its side still gets the response to a complete request. */
  @Override
  public void userEventTriggered(ChannelHandlerContext unused, Object event) {
    if (!(event instanceof ChannelInputShutdownEvent)) {
      context.fireUserEventTriggered(event);
    } else if (state == State.RUNNING) {
      isLast = true;
    } else {
      enter(State.CLOSING);
      context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  /** Clients repeat a request after a network error, but not after a response. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Netty returns the caller's own promise.
  public void close(ChannelHandlerContext unused, ChannelPromise promise) {
    if (state == State.RUNNING && context.channel().isActive()) {
      abort(INTERRUPTED);
    }
    context.close(promise);
  }

  @Override
  public void channelInactive(ChannelHandlerContext unused) {
    enter(State.CLOSING);
    settleClaim(INTERRUPTED);
    client.discard();
    release();
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
    context.fireChannelInactive();
  }
}
