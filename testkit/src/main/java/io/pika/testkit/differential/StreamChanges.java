package io.pika.testkit.differential;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The stream replies that changed after Redis 7.0, for a system that reports 7.4 and is compared with 7.0. The rest of each reply is still
 * compared here, and the changed parts by {@link CurrentGrammars#consumerGroups}.
 */
final class StreamChanges {
  private static final Set<String> MAKE_CONSUMERS = Set.of("XREADGROUP", "XCLAIM", "XAUTOCLAIM");
  private static final Set<String> CHANGED_FIELDS = Set.of("inactive", "active-time", "entries-read", "lag");
  private static final byte STREAM_PAYLOAD = 19;

  private StreamChanges() {}

  static boolean covers(Call call, byte[] expected, byte[] actual, List<Call> before) {
    String old = text(expected);
    String now = text(actual);
    boolean wasRead = before.stream().map(Call::name).anyMatch(MAKE_CONSUMERS::contains);
    boolean isHelp = old.replace("Prints this help", "Print this help").equals(now);
    return switch (call.name()) {
      case "XINFO" -> isHelp || StreamTimes.areNear(call, bytes(unchanged(old)), bytes(unchanged(now)));
      case "XGROUP" -> isHelp || (wasRead && call.upper(1).equals("CREATECONSUMER") && old.equals(":1\r\n")
          && now.equals(":0\r\n"));
      case "XREAD", "XREADGROUP" ->
        old.startsWith("-ERR Unbalanced XREAD ") && now.startsWith("-ERR Unbalanced '");
      case "DUMP" -> wasRead && isStreamPayload(old) && isStreamPayload(now);
      default -> false;
    };
  }

  /** Redis 7.0 lets XSETID go below a deleted entry. */
  static boolean refusesLastId(Call call, byte[] expected, byte[] actual) {
    return call.name().equals("XSETID")
        && text(actual)
            .startsWith("-ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
  }

  private static boolean isStreamPayload(String reply) {
    return reply.startsWith("$") && !reply.startsWith("$-")
        && reply.charAt(reply.indexOf('\n') + 1) == STREAM_PAYLOAD;
  }

  /** A reply of XINFO without the changed fields, and without the consumers that have nothing pending. */
  private static String unchanged(String reply) {
    List<String> parts = Unordered.items(bytes(reply));
    if (!reply.startsWith("*") && !reply.startsWith("%")) {
      return reply;
    }
    List<String> items = parts.subList(1, parts.size());
    if (items.isEmpty() || !List.of(bulk("name"), bulk("length")).contains(items.getFirst())) {
      return items.stream().map(StreamChanges::unchanged)
          .collect(Collectors.joining("", reply.charAt(0) + "[", "]"));
    }
    boolean isConsumer = items.contains(bulk("idle")) || items.contains(bulk("seen-time"));
    StringBuilder kept = new StringBuilder();
    for (int i = 0; i + 1 < items.size(); i += 2) {
      String name = items.get(i).split("\r\n", -1)[1];
      String value = items.get(i + 1);
      if (isConsumer && Set.of("pending", "pel-count").contains(name) && value.equals(":0\r\n")) {
        return "";
      }
      if (!CHANGED_FIELDS.contains(name) && !(name.equals("consumers") && value.startsWith(":"))) {
        kept.append(items.get(i)).append(unchanged(value));
      }
    }
    return reply.charAt(0) + "{" + kept + "}";
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private static String text(byte[] reply) {
    return new String(reply, StandardCharsets.ISO_8859_1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
