package io.pika.tests.neighbours;

import io.pika.tests.neighbours.Clients.Pace;
import io.pika.tests.neighbours.Clients.Way;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One client of a {@link Load}, driven by its selector. After a refusal or a disconnect it goes on at the next tick. */
final class HeavyClient implements ReplyScanner.Listener {
  private static final int SLOW_BYTES_PER_TICK = 32 << 10;
  /** The rest of a request is sent at once, so that the server has to hold most of it. */
  private static final int SLOW_TAIL_BYTES = 256 << 10;
  /** Otherwise the kernel would take megabytes of unread replies off the server. */
  private static final int SMALL_RECEIVE_BUFFER_BYTES = 64 << 10;

  private enum State {
    CLOSED, CONNECTING, LOGGING_IN, IDLE, REQUESTING
  }

  private final Clients kind;
  private final Tenant tenant;
  private final Tally tally;
  private final Selector selector;
  private final List<ByteBuffer> heads;
  private final ByteBuffer[] output = new ByteBuffer[2];
  private State state = State.CLOSED;
  @SuppressWarnings("NullAway.Init") // These two are set when it connects.
  private SelectionKey key;
  @SuppressWarnings("NullAway.Init") private ReplyScanner scanner;
  private int turn;
  private int missingReplies;
  private @Nullable String refusal;
  private long startedNanos;
  private long streamedBytes;
  private int readAllowance;
  private int writeAllowance;
  private boolean isServed;
  private boolean isAnswered;
  private boolean isStopping;

  HeavyClient(Clients kind, Tenant tenant, int firstTurn, Tally tally, Selector selector) {
    this.kind = kind;
    this.tenant = tenant;
    this.turn = firstTurn % kind.requests().size();
    this.tally = tally;
    this.selector = selector;
    this.heads = kind.requests().stream().map(request -> ascii(request.head().apply(tenant))).toList();
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }

  boolean isServed() { return isServed; }

  /** Whether a request has ended and no other is running. */
  boolean isAnswered() {
    return isAnswered && state != State.REQUESTING;
  }

  /** Starts no further request once one has ended. */
  void stop() {
    isStopping = true;
  }

  void tick() throws IOException {
    readAllowance = SLOW_BYTES_PER_TICK;
    writeAllowance = SLOW_BYTES_PER_TICK;
    if (state == State.CLOSED && wantsMore()) {
      connect();
    } else if (state == State.IDLE && wantsMore()) {
      request();
    }
    updateInterest();
  }

  private boolean wantsMore() {
    return !isStopping || !isAnswered;
  }

  private void connect() throws IOException {
    SocketChannel channel = SocketChannel.open();
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.SO_LINGER, 0).setOption(StandardSocketOptions.TCP_NODELAY, true);
    if (kind.pace() == Pace.SLOW || kind.pace() == Pace.NEVER) {
      channel.setOption(StandardSocketOptions.SO_RCVBUF, SMALL_RECEIVE_BUFFER_BYTES);
    }
    key = channel.register(selector, 0, this);
    scanner = kind.way() == Way.RESP ? new RespScanner(this) : new HttpScanner(this);
    state = State.CONNECTING;
    try {
      if (channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), kind.way().port()))) {
        connected();
      }
    } catch (IOException refused) {
      disconnected();
    }
  }

  private void connected() {
    if (kind.way() == Way.RESP) {
      state = State.LOGGING_IN;
      send(ascii(""), ascii(Payloads.resp(Payloads.times(1, "AUTH", tenant.name(), tenant.password()))), 1);
    } else {
      request();
    }
  }

  private void request() {
    Request request = kind.requests().get(turn);
    state = State.REQUESTING;
    send(heads.get(turn).rewind(), request.body().duplicate(), request.replies());
    turn = (turn + 1) % heads.size();
  }

  private void send(ByteBuffer head, ByteBuffer body, int replies) {
    output[0] = head;
    output[1] = body;
    missingReplies = replies;
    refusal = null;
    streamedBytes = 0;
    startedNanos = System.nanoTime();
  }

  private int unsentBytes() {
    return output[0].remaining() + output[1].remaining();
  }

  /** Reads and writes once each, so that all clients get their turn. */
  void ready(ByteBuffer input) throws IOException {
    SocketChannel channel = (SocketChannel) key.channel();
    try {
      if (state == State.CONNECTING) {
        if (!channel.finishConnect()) {
          return;
        }
        connected();
      } else if (key.isReadable()) {
        read(channel, input);
      }
      if (wantsToWrite()) {
        write(channel);
      }
    } catch (IOException closed) {
      disconnected();
    }
    updateInterest();
  }

  private void read(SocketChannel channel, ByteBuffer input) throws IOException {
    input.clear();
    if (kind.pace() == Pace.SLOW) {
      input.limit(readAllowance);
    }
    int bytes = channel.read(input);
    if (bytes < 0) {
      throw new EOFException();
    }
    if (kind.pace() == Pace.SLOW) {
      readAllowance -= bytes;
    }
    tally.received(bytes);
    scanner.scan(input.flip());
    if (state != State.IDLE && missingReplies <= 0) {
      answered();
    }
  }

  private void answered() throws IOException {
    if (state == State.LOGGING_IN && refusal == null) {
      request();
      return;
    }
    tally.answeredAfter(System.nanoTime() - startedNanos);
    isAnswered = true;
    if (refusal == null) {
      tally.completed(1);
      isServed = true;
    } else {
      tally.refused(refusal);
    }
    if (state == State.LOGGING_IN || scanner.isClosing() || unsentBytes() > 0) {
      close();
    } else if (refusal == null && kind.pace() == Pace.FAST && wantsMore()) {
      request();
    } else {
      state = State.IDLE;
    }
  }

  private void write(SocketChannel channel) throws IOException {
    ByteBuffer body = output[1];
    int end = body.limit();
    int untilTail = body.remaining() - SLOW_TAIL_BYTES;
    if (kind.pace() == Pace.SLOW) {
      body.limit(body.position() + (untilTail > 0 ? untilTail : Math.min(body.remaining(), writeAllowance)));
    }
    long bytes = channel.write(output);
    body.limit(end);
    tally.sent(bytes);
    if (kind.pace() == Pace.SLOW && untilTail <= 0) {
      writeAllowance -= (int) bytes;
    }
    if (kind.pace() == Pace.NEVER && kind.way() != Way.SSE && state == State.REQUESTING
        && unsentBytes() == 0) {
      request();
    }
  }

  private boolean wantsToWrite() {
    return (state == State.LOGGING_IN || state == State.REQUESTING) && unsentBytes() > 0
        && writeAllowance > 0;
  }

  private void updateInterest() {
    if (state == State.CONNECTING) {
      key.interestOps(SelectionKey.OP_CONNECT);
    } else if (state != State.CLOSED) {
      boolean reads = kind.pace() == Pace.NEVER ? state == State.LOGGING_IN : readAllowance > 0;
      key.interestOps((reads ? SelectionKey.OP_READ : 0) | (wantsToWrite() ? SelectionKey.OP_WRITE : 0));
    }
  }

  @Override
  public void replied(@Nullable String error) {
    missingReplies--;
    if (refusal == null) {
      refusal = error;
    }
  }

  /** Events are counted by their size, because a search for their ends would cost as much as the server's work. */
  @Override
  public void streamed(int bytes) {
    int eventBytes = kind.requests().getFirst().eventBytes();
    long before = streamedBytes / eventBytes;
    streamedBytes += bytes;
    tally.completed(streamedBytes / eventBytes - before);
    isServed |= streamedBytes >= eventBytes;
  }

  private void disconnected() throws IOException {
    if (state != State.IDLE && refusal != null) {
      tally.refused(refusal);
    }
    refusal = null;
    tally.disconnected();
    isAnswered = true;
    close();
  }

  /** Resets the connection. */
  void close() throws IOException {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      key.channel().close();
    }
  }
}
