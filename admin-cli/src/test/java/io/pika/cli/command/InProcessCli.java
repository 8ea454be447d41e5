package io.pika.cli.command;

import io.pika.cli.PikaCommand;
import io.pika.cli.show.Screen;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Map;

/** Runs the CLI in the test's JVM, without a terminal or input. */
public record InProcessCli(Map<String, String> environment, Path checkout, Writer out, Writer err) {
  /** Returns the exit code. */
  public int run(String... arguments) {
    Screen screen = new Screen(new PrintWriter(out), new PrintWriter(err), Screen.TerminalTraits.NONE);
    return PikaCommand.execute(new Surroundings(screen, environment, checkout, Path.of("/java"),
        InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> null, "1.2"), arguments);
  }
}
