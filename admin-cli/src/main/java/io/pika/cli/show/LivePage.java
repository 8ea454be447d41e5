package io.pika.cli.show;

import java.io.IOException;
import java.util.List;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.NonBlockingReader;

/**
 * A page that is drawn over itself, on a screen of its own: what was there before comes back at the end. Each picture is written in one piece
 * and only over what it replaces, so that nothing flickers. For one thread.
 */
public final class LivePage implements AutoCloseable {
  /** What {@link #key} gives when nobody has pressed one. */
  public static final int NOTHING = NonBlockingReader.READ_EXPIRED;
  private static final String TO_LINE_END = "\u001b[K";
  private static final String TO_SCREEN_END = "\u001b[J";
  private static final String HOME = "\u001b[H";
  private static final int USUAL_COLUMNS = 80;
  private static final int USUAL_ROWS = 24;

  private final Terminal terminal;
  private final Attributes before;
  private volatile boolean ended;

  public LivePage() throws IOException {
    this(TerminalBuilder.builder().system(true).nativeSignals(true).build());
  }

  LivePage(Terminal terminal) {
    this.terminal = terminal;
    this.before = terminal.enterRawMode();
    terminal.handle(Terminal.Signal.INT, _ -> ended = true);
    terminal.puts(Capability.enter_ca_mode);
    terminal.puts(Capability.cursor_invisible);
  }

  public int columns() {
    int columns = terminal.getSize().getColumns();
    return columns > 0 ? columns : USUAL_COLUMNS;
  }

  public int rows() {
    int rows = terminal.getSize().getRows();
    return rows > 0 ? rows : USUAL_ROWS;
  }

  /** What does not fit is left out; lines are to be no longer than {@link #columns}. */
  public void draw(List<String> lines) {
    StringBuilder picture = new StringBuilder(HOME);
    int shown = Math.min(lines.size(), rows());
    for (int i = 0; i < shown; i++) {
      picture.append(lines.get(i)).append(TO_LINE_END).append(i < shown - 1 ? "\r\n" : "");
    }
    SymbolWriter.adapt(terminal.writer(), terminal.outputEncoding())
        .print(picture.append(shown < rows() ? TO_SCREEN_END : ""));
    terminal.flush();
  }

  /** Waits for a key for so long; {@link #NOTHING} when there is none. Ctrl-C, Ctrl-D and the end of the input are q. */
  public int key(long waitMs) throws IOException {
    long deadline = System.nanoTime() + waitMs * 1_000_000;
    while (!ended) {
      long leftMs = (deadline - System.nanoTime()) / 1_000_000;
      if (leftMs <= 0) {
        return NOTHING;
      }
      int key = terminal.reader().read(Math.min(leftMs, 100));
      if (key != NOTHING) {
        return key < 0 || key == 3 || key == 4 ? 'q' : key;
      }
    }
    return 'q';
  }

  @Override
  public void close() throws IOException {
    terminal.puts(Capability.cursor_visible);
    terminal.puts(Capability.exit_ca_mode);
    terminal.setAttributes(before);
    terminal.close();
  }
}
