package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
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
import io.pika.node.gateway.region.Translator;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.socket.InputBudget;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one HTTP connection in turn. It stands in front of the {@link ClientConnection}, so the limits on RESP clients
 * apply. On the channel's event loop.
 */
final class HttpConnection extends ChannelDuplexHandler implements Translator {
  private static final int MAX_PIPELINED_PARTS = 512;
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
  /** Parts of requests that were sent before the current one was answered. */
  private final ArrayDeque<HttpObject> pipelined = new ArrayDeque<>();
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
  private long countedBytes;

  HttpConnection(HttpApi api, ClientConnection connection) {
    this.api = api;
    this.connection = connection;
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
    } else if (isLast || pipelined.size() == MAX_PIPELINED_PARTS) {
      // Clients repeat the pipelined requests that a closed connection has not answered.
      isLast = true;
      ReferenceCountUtil.release(message);
    } else {
      pipelined.add((HttpObject) message);
      context.channel().config().setAutoRead(false);
    }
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
    enter(State.BODY);
    isLoggedIn = begun.head().method().equals(HttpMethod.OPTIONS);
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
    context.channel().config().setAutoRead(true);
    if (HttpUtil.is100ContinueExpected(current.head())) {
      send(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private void append(Exchange current, HttpContent content) throws HttpError {
    current.append(content.content());
    account(current.bodyBytes());
    if (content instanceof LastHttpContent) {
      enter(State.RUNNING);
      if (isLoggedIn) {
        run(current);
      }
    } else if (!isLoggedIn && current.bodyBytes() > InputBudget.SMALL_BYTES) {
      context.channel().config().setAutoRead(false);
    }
  }

  private void account(long bytes) throws HttpError {
    long counted = bytes > InputBudget.TINY_BYTES ? bytes : 0;
    long before = countedBytes;
    countedBytes = counted;
    if (counted != before && !api.budget().change(before, counted, counted)) {
      throw new HttpError(HttpResponseStatus.SERVICE_UNAVAILABLE,
          "ERR the gateway's memory for clients is full"
              + (state == State.BODY ? "" : "; the commands may have run"));
    }
  }

  private void run(Exchange current) {
    Request subscription = current.target().subscription();
    try {
      if (current.head().method().equals(HttpMethod.OPTIONS)) {
        respond(Response.PREFLIGHT);
      } else if (subscription != null) {
        client.call(List.of(subscription),
            replies -> subscribed(current, replies.getFirst(), this::unrequested));
      } else if (current.target().isChangeStream()) {
        ChangeStream changes = new ChangeStream(current);
        client.call(List.of(changes.firstCall()),
            replies -> subscribed(current, replies.getFirst(), reply -> stream(changes, reply)));
      } else {
        Batch batch = current.batch();
        if (isFirstAttempt(current)) {
          runBatch(current, batch);
        }
      }
    } catch (HttpError refused) {
      respond(refused.response());
    }
  }

  private void runBatch(Exchange current, Batch batch) {
    String time = current.asOf();
    if (time == null) {
      batch.run(client, StatelessCommands::refusal, replies -> ran(current, batch, replies));
      return;
    }
    batch.runAsOf(time, client, StatelessCommands::refusal,
        replies -> client.call(List.of(Request.of("PKASOF", "NOW")), returned -> {
          isLast |= Resp.isError(returned.getFirst());
          ran(current, batch, replies);
        }));
  }

  /** The next call waits until the client has taken these events. */
  private void stream(ChangeStream changes, byte[] reply) {
    if (state != State.STREAMING) {
      return;
    }
    context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(changes.events(reply))))
        .addListener(written -> {
          if (written.isSuccess() && !Resp.isError(reply)) {
            client.call(List.of(changes.nextCall()), replies -> stream(changes, replies.getFirst()));
          } else {
            context.executor().execute(this::closeNow);
          }
        });
  }

  /** Otherwise the request gets the response of the first attempt. */
  private boolean isFirstAttempt(Exchange current) throws HttpError {
    String key = current.idempotencyKey();
    if (key == null) {
      return true;
    }
    IdempotentResults.Claim made = api.results().claim(login.tenant(), current.token(), key,
        current.fingerprint());
    if (made.isFirst()) {
      claim = made;
    } else {
      api.countReplay();
      var _ = made.response().thenAcceptAsync(this::respond, context.executor());
    }
    return made.isFirst();
  }

  private void ran(Exchange current, Batch batch, Batch.Replies replies) {
    if (replies.isFailure() && batch.kind() == Batch.Kind.TRANSACTION) {
      login.forget();
    }
    respond(current.response(replies));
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
    if (state == State.STREAMING) {
      context.write(new DefaultHttpContent(Unpooled.wrappedBuffer(Resp.event(reply))))
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    } else {
      abort(Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, Resp.text(reply)));
    }
  }

  /** Takes the replies of the {@link ClientConnection}. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Netty returns the caller's own promise.
  public void write(ChannelHandlerContext unused, Object message, ChannelPromise promise) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      if (state != State.CLOSING) {
        long held = client.heldBytes() + bytes.readableBytes();
        if (held > Exchange.MAX_RESPONSE_BYTES) {
          throw JsonReplies.tooLarge(Exchange.MAX_RESPONSE_BYTES);
        }
        account(held);
        client.received(bytes);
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

  /** Answers, and takes no more requests. An event stream has no way to report an error. */
  private void abort(Response response) {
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
    release();
    enter(isLast ? State.CLOSING : State.IDLE);
    api.countResponse(response.status());
    ChannelFuture written = context.writeAndFlush(encoded);
    if (isLast) {
      // A slow client may take long over a large response.
      deadlineNanos = api.nanoTime() + State.IDLE.nanos;
      written.addListener(isRead ? ChannelFutureListener.CLOSE : _ -> enter(State.CLOSING));
      context.channel().config().setAutoRead(true);
    } else if (!pipelined.isEmpty()) {
      context.executor().execute(this::takePipelined);
    }
  }

  private void takePipelined() {
    while (!pipelined.isEmpty() && state.compareTo(State.BODY) <= 0) {
      take(pipelined.remove());
    }
    if (pipelined.isEmpty()) {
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
    if (countedBytes > 0) {
      api.budget().change(countedBytes, 0, 0);
      countedBytes = 0;
    }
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
        abort(Response.error(HttpResponseStatus.REQUEST_TIMEOUT, "ERR the request arrived too slowly"));
      case STREAMING -> {
        enter(State.STREAMING);
        send(new DefaultHttpContent(Unpooled.wrappedBuffer(KEEP_ALIVE)));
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
    release();
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
    context.fireChannelInactive();
  }
}
