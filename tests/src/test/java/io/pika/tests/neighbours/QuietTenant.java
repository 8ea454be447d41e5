package io.pika.tests.neighbours;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pika.testkit.process.Pause;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Sends a SET and a GET every 10 ms, and times each. It has its own thread and reuses its buffers, so that it measures the server. */
final class QuietTenant implements AutoCloseable {
  private static final long INTERVAL_NANOS = 10_000_000;
  private static final int ROUNDS_PER_LARGE_SET = 10;
  private static final String ZERO = "0000000000";

  private final byte[] login;
  private final byte[] set = encode("SET", "counter", ZERO);
  private final byte[] get = encode("GET", "counter");
  private final byte[] largeSet = encode("SET", "large", Payloads.value(2 << 20));
  private final byte[] ok = "+OK\r\n".getBytes(US_ASCII);
  private final byte[] counter = ("$" + ZERO.length() + "\r\n" + ZERO + "\r\n").getBytes(US_ASCII);
  private final byte[] reply = new byte[1024];
  private final AtomicLong rounds = new AtomicLong();
  private final Thread thread;
  private Period period = new Period(new Latencies(), new TreeMap<>());
  private volatile boolean setsLargeValues;
  private volatile boolean isClosed;

  /**
   * What the tenant saw.
   *
   * @param errors how often each error, disconnect or wrong value occurred
   */
  record Period(Latencies latencies, Map<String, Integer> errors) {}

  QuietTenant(Tenant tenant) {
    this.login = encode("AUTH", tenant.name(), tenant.password());
    this.thread = Thread.ofPlatform().name("quiet-tenant").daemon().unstarted(this::run);
  }

  private static byte[] encode(String... command) {
    return Payloads.resp(Payloads.times(1, command)).getBytes(US_ASCII);
  }

  void start() {
    thread.start();
  }

  /** Adds a SET of 2 MB every 100 ms to the current period. */
  void setLargeValues() {
    setsLargeValues = true;
  }

  /** Ends the current period. It waits for the running round, so that a stall counts for the cell that caused it. */
  Period endPeriod(Deployment deployment) throws IOException {
    setsLargeValues = false;
    long round = rounds.get();
    while (rounds.get() == round) {
      if (!thread.isAlive()) {
        throw new IllegalStateException("the quiet tenant's thread has ended");
      }
      Pause.millis(5);
      deployment.assertRunning();
    }
    synchronized (this) {
      Period ended = period;
      period = new Period(new Latencies(), new TreeMap<>());
      return ended;
    }
  }

  private void run() {
    while (!isClosed) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Deployment.PORTS.base())) {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Tenant.TIMEOUT.toMillis());
        call(socket, login, ok);
        while (!isClosed) {
          long start = System.nanoTime();
          round(socket);
          LockSupport.parkNanos(start + INTERVAL_NANOS - System.nanoTime());
        }
      } catch (IOException failure) {
        recordError(String.valueOf(failure.getMessage()));
        rounds.incrementAndGet();
        LockSupport.parkNanos(INTERVAL_NANOS);
      }
    }
  }

  private void round(Socket socket) throws IOException {
    long round = rounds.get();
    writeDigits(round, set);
    writeDigits(round, counter);
    call(socket, set, ok);
    call(socket, get, counter);
    if (setsLargeValues && round % ROUNDS_PER_LARGE_SET == 0) {
      call(socket, largeSet, ok);
    }
    rounds.incrementAndGet();
  }

  /** Overwrites the value at the end of a command or reply. */
  private static void writeDigits(long number, byte[] message) {
    long rest = number;
    for (int i = 0; i < ZERO.length(); i++, rest /= 10) {
      message[message.length - 3 - i] = (byte) ('0' + rest % 10);
    }
  }

  private void call(Socket socket, byte[] command, byte[] expected) throws IOException {
    long start = System.nanoTime();
    int length = 0;
    try {
      socket.getOutputStream().write(command);
      while (length == 0 || reply[length - 1] != '\n'
          || (length < expected.length && Arrays.equals(reply, 0, length, expected, 0, length))) {
        int bytes = socket.getInputStream().read(reply, length, reply.length - length);
        if (bytes <= 0) {
          throw new EOFException("disconnected");
        }
        length += bytes;
      }
    } finally {
      recordLatency(System.nanoTime() - start);
    }
    if (!Arrays.equals(reply, 0, length, expected, 0, expected.length)) {
      throw new IOException(reply[0] == '-'
          ? ReplyScanner.kindOf(new String(reply, 1, length - 1, US_ASCII).strip())
          : "did not read its own write");
    }
  }

  private synchronized void recordLatency(long nanos) {
    period.latencies().add(nanos);
  }

  private synchronized void recordError(String error) {
    period.errors().merge(error, 1, Integer::sum);
  }

  /** The thread ends after its current command, at the latest when the servers stop. */
  @Override
  public void close() {
    isClosed = true;
  }
}
