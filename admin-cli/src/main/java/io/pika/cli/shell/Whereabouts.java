package io.pika.cli.shell;

import io.pika.proxy.protocol.Command;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a connection is, read from the commands that were not refused: its table, whether a transaction is open, and how to get there again. */
final class Whereabouts {
  static final String DEFAULT_TABLE = "default";
  /** AUTH user password. */
  private static final int NAMED_LOGIN = 3;

  /** Logins and selections, in their order; they have passwords in them. */
  private final List<List<byte[]>> way = new ArrayList<>();
  private String table = DEFAULT_TABLE;
  private boolean transaction;

  String table() {
    return table;
  }

  boolean inTransaction() {
    return transaction;
  }

  List<List<byte[]>> way() {
    return List.copyOf(way);
  }

  /** A new connection: on no way yet, and in no transaction. */
  void restart() {
    transaction = false;
  }

  void forget() {
    way.clear();
    table = DEFAULT_TABLE;
    transaction = false;
  }

  /** @param refused the answer was an error */
  void follow(List<byte[]> words, boolean refused) {
    Command command = command(words);
    if (command == Command.EXEC) {
      transaction = false; // whatever came of it
    }
    if (command == null || refused) {
      return;
    }
    switch (command) {
      case MULTI -> transaction = true;
      case DISCARD -> transaction = false;
      case RESET -> forget();
      case SELECT -> {
        remember(command, words);
        table = text(words.getLast());
      }
      case AUTH -> {
        remember(command, words);
        String user = words.size() == NAMED_LOGIN ? text(words.get(1)) : "";
        table = user.contains("@") ? user.substring(user.lastIndexOf('@') + 1) : table;
      }
      case HELLO -> remember(command, words);
      case PKASOF -> {
        if (words.size() > 1) {
          remember(command, words);
        }
      }
      default -> {
        return; // all others leave the connection where it is
      }
    }
  }

  /** The name that a login was with may have been the table's, to which the connection has moved then. */
  void movedTo(String name) {
    table = name;
  }

  /** The later of two selections in a row is enough. */
  private void remember(Command command, List<byte[]> words) {
    if (!way.isEmpty() && command != Command.HELLO && command(way.getLast()) == command) {
      way.removeLast();
    }
    way.add(List.copyOf(words));
  }

  static @Nullable Command command(List<byte[]> words) {
    byte[] name = words.getFirst();
    return Command.find(name, 0, name.length);
  }

  static String text(byte[] word) {
    return new String(word, StandardCharsets.UTF_8);
  }
}
