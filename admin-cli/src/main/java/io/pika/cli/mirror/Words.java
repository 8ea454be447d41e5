package io.pika.cli.mirror;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Builds the words of commands. */
final class Words {
  private Words() {}

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** {@code name key arguments...} */
  static byte[][] command(String name, byte[] key, List<byte[]> arguments) {
    byte[][] words = new byte[2 + arguments.size()][];
    words[0] = ascii(name);
    words[1] = key;
    for (int i = 0; i < arguments.size(); i++) {
      words[2 + i] = arguments.get(i);
    }
    return words;
  }

  static byte[][] command(String name, byte[] key, String... arguments) {
    return command(name, key, Stream.of(arguments).map(Words::ascii).toList());
  }
}
