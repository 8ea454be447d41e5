package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Finds a command by its name, without allocation. A hot path. */
final class CommandNames {
  /** Open addressing by {@link #hash}; at most a quarter full, so that most names are found at once. */
  private static final @Nullable Command[] BY_HASH = byHash();
  private static final ShortNames SHORT = shortNames();

  private CommandNames() {}

  static @Nullable Command find(ByteBuf bytes, int index, int length) {
    boolean isShort = length > 0 && length <= ShortNames.LONGEST
        && index + ShortNames.LONGEST <= bytes.writerIndex();
    Command quick = isShort ? SHORT.find(bytes.getLong(index), length) : null;
    return quick == null || quick.upperCaseName.length != length ? findAny(bytes, index, length) : quick;
  }

  private static @Nullable Command findAny(ByteBuf bytes, int index, int length) {
    int hash = 0;
    for (int i = 0; i < length; i++) {
      hash = hash(hash, upper(bytes.getByte(index + i)));
    }
    int place = place(hash);
    for (Command found = BY_HASH[place]; found != null; found = BY_HASH[place]) {
      if (isNamed(found.upperCaseName, bytes, index, length)) {
        return found;
      }
      place = (place + 1) & (BY_HASH.length - 1);
    }
    return null;
  }

  private static boolean isNamed(byte[] upperCaseName, ByteBuf bytes, int index, int length) {
    if (length != upperCaseName.length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (upper(bytes.getByte(index + i)) != upperCaseName[i]) {
        return false;
      }
    }
    return true;
  }

  private static int upper(byte letter) {
    return letter >= 'a' && letter <= 'z' ? letter - 32 : letter;
  }

  private static int hash(int hash, int letter) {
    return hash * 31 + letter;
  }

  private static int place(int hash) {
    return (hash ^ (hash >>> 11)) & 2047;
  }

  private static ShortNames shortNames() {
    ShortNames names = new ShortNames();
    for (Command command : Command.values()) {
      names.add(command.upperCaseName, command);
    }
    return names;
  }

  private static @Nullable Command[] byHash() {
    @Nullable Command[] table = new @Nullable Command[2048];
    for (Command command : Command.values()) {
      int hash = 0;
      for (byte letter : command.upperCaseName) {
        hash = hash(hash, letter);
      }
      int place = place(hash);
      while (table[place] != null) {
        place = (place + 1) & (table.length - 1);
      }
      table[place] = command;
    }
    return table;
  }
}
