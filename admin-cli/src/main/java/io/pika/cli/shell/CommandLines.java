package io.pika.cli.shell;

import io.pika.core.text.UserText;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a file of commands, which may end with LF, CRLF or CR. Their bytes are kept, because a value need not be text. Only UTF-16,
 * which has a byte order mark, is converted to UTF-8.
 */
final class CommandLines {
  private static final String UTF8_BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

  private final BufferedReader lines;
  private final Charset encoding;

  CommandLines(InputStream file) throws IOException {
    InputStream in = new BufferedInputStream(file);
    in.mark(1);
    boolean isUtf16 = in.read() >= 0xfe;
    in.reset();
    encoding = isUtf16 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
    lines = isUtf16 ? UserText.reader(in) : new BufferedReader(new InputStreamReader(in, encoding));
  }

  /** Null at the end. Files that were joined have a byte order mark on several lines. */
  byte @Nullable [] next() throws IOException {
    String line = lines.readLine();
    if (line == null) {
      return null;
    }
    return (line.startsWith(UTF8_BYTE_ORDER_MARK) ? line.substring(UTF8_BYTE_ORDER_MARK.length()) : line)
        .getBytes(encoding);
  }
}
