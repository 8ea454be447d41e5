package io.pika.cli.show;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.Charset;

/** Replaces the CLI's symbols with ASCII of the same width if the output's charset cannot encode them. */
public final class SymbolWriter extends Writer {
  private static final String SYMBOLS = "✓…└";
  private static final String ASCII = "+>-";

  private final PrintWriter out;

  private SymbolWriter(PrintWriter out) {
    this.out = out;
  }

  public static PrintWriter adapt(PrintWriter out, Charset charset) {
    return charset.newEncoder().canEncode(SYMBOLS) ? out : new PrintWriter(new SymbolWriter(out));
  }

  @Override
  public void write(char[] characters, int offset, int length) throws IOException {
    String text = new String(characters, offset, length);
    for (int i = 0; i < SYMBOLS.length(); i++) {
      text = text.replace(SYMBOLS.charAt(i), ASCII.charAt(i));
    }
    out.write(text);
  }

  @Override
  public void flush() throws IOException {
    // A PrintWriter keeps its errors to itself. Asking for them also flushes it.
    if (out.checkError()) {
      throw new IOException("cannot write the output");
    }
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
