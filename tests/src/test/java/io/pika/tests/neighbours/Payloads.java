package io.pika.tests.neighbours;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds commands and encodes them, for all clients to share. No word may need escaping in JSON. */
final class Payloads {
  private Payloads() {}

  static String value(int bytes) {
    return "x".repeat(bytes);
  }

  static List<List<String>> times(int count, String... command) {
    return Collections.nCopies(count, List.of(command));
  }

  /** SETs and GETs of 100 bytes, in turn. */
  static List<List<String>> smallCommands(int count) {
    return IntStream.range(0, count)
        .mapToObj(
            i -> i % 2 == 0 ? List.of("SET", "small:" + i, value(100)) : List.of("GET", "small:" + (i - 1)))
        .toList();
  }

  /** As many HSETs as an HTTP request may have. */
  static List<List<String>> hashWrites(int fields, int valueBytes) {
    String value = value(valueBytes);
    List<String> pairs = IntStream.range(0, 2 * fields).mapToObj(i -> i % 2 == 0 ? "f" + (i / 2) : value)
        .toList();
    return IntStream.range(0, 10_000).<List<String>>mapToObj(i -> {
      List<String> words = new ArrayList<>(List.of("HSET", "hash:" + i));
      words.addAll(pairs);
      return words;
    }).toList();
  }

  static String resp(List<List<String>> commands) {
    StringBuilder text = new StringBuilder();
    for (List<String> words : commands) {
      text.append('*').append(words.size()).append("\r\n");
      words
          .forEach(word -> text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n"));
    }
    return text.toString();
  }

  static String json(List<List<String>> commands) {
    return commands.stream().map(words -> "[\"" + String.join("\",\"", words) + "\"]")
        .collect(Collectors.joining(",", "[", "]"));
  }

  /** A socket write would copy a heap buffer each time. */
  static ByteBuffer direct(String text) {
    return ByteBuffer.allocateDirect(text.length()).put(text.getBytes(StandardCharsets.US_ASCII)).flip();
  }
}
