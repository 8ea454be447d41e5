package io.pika.core.disk;

import java.io.PrintStream;
import io.pika.core.time.TimeoutClock;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;

/**
 * A process's log, which may go to a stalled disk or to a pipe that nobody reads. Lines are written before the caller continues, so a
 * crash loses none, as it would with an asynchronous appender. During a stall they wait in memory for the first line after it.
 */
public final class LogOutput extends OutputStream {
  /** Further output is dropped. */
  static final int MAX_WAITING_BYTES = 1 << 20;

  private final PrintStream target;
  private final TimedWriter writer;
  private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();

  LogOutput(PrintStream target, TimeoutClock clock) {
    this.target = target;
    this.writer = new TimedWriter("log-writer", clock);
  }

  public static PrintStream wrap(PrintStream target) {
    return new PrintStream(new LogOutput(target, TimeoutClock.system()), true, target.charset());
  }

  @Override
  public void write(int oneByte) {
    write(new byte[]{(byte) oneByte}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int from, int length) {
    if (waiting.size() < MAX_WAITING_BYTES || !writer.isStalled()) {
      waiting.write(bytes, from, length);
    }
  }

  @Override
  public synchronized void flush() {
    if (waiting.size() > 0 && !writer.isStalled()) {
      byte[] lines = waiting.toByteArray();
      waiting.reset();
      writer.run(() -> {
        target.writeBytes(lines);
        target.flush();
      });
    }
  }
}
