package io.pika.cli.show;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SymbolWriterTest {
  @ParameterizedTest
  @CsvSource({"UTF-8, ✓ café … └", "ISO-8859-1, + café > -"})
  void symbolsAreReplacedOnlyIfTheCharsetLacksThem(Charset charset, String expected) {
    StringWriter out = new StringWriter();
    SymbolWriter.adapt(new PrintWriter(out), charset).print("✓ café … └");
    assertThat(out).hasToString(expected);
  }
}
