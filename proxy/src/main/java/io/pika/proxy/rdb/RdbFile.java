package io.pika.proxy.rdb;

import io.pika.proxy.rdb.RdbEntry.Aux;
import io.pika.proxy.rdb.RdbEntry.Key;
import io.pika.proxy.rdb.RdbEntry.Library;
import io.pika.proxy.rdb.RdbEntry.Sizes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads an RDB file ({@code rdb.c} of Redis and Valkey) from its start, or from a place between two entries where an earlier
 * reading had come to. Of a value only a piece is in memory at a time. For one thread.
 *
 * <pre>
 * file: | REDIS0010 or VALKEY080 | entry ... | ff | crc64 u64 LE, from version 5 on; 0: not computed |
 * entry: | fe | database | , | fb | keys | expiring keys | , | fa | name | value | , | f5 | code of a library |
 *      | | fd | seconds u32 LE | or | fc | milliseconds u64 LE | , | f9 | frequency u8 | , | f8 | idle seconds |
 *      | | f2 | template, see {@link HashTemplates} |
 *      | | type u8 | key | value |
 * </pre>
 */
public final class RdbFile {
  public static final String MAGIC = "REDIS";
  private static final String VALKEY_MAGIC = "VALKEY";
  private static final int VERSION_DIGITS = 4;
  private static final int VERSION_WITH_CHECKSUM = 5;

  private static final int HASH_TEMPLATE = 0xf2;
  private static final int SLOT_INFO = 0xf4;
  static final int FUNCTION_2 = 0xf5;
  private static final int FUNCTION_EARLY = 0xf6;
  private static final int MODULE_AUX = 0xf7;
  private static final int IDLE = 0xf8;
  private static final int FREQUENCY = 0xf9;
  static final int AUX = 0xfa;
  private static final int RESIZE = 0xfb;
  static final int EXPIRE_MS = 0xfc;
  private static final int EXPIRE = 0xfd;
  static final int SELECT = 0xfe;
  static final int END = 0xff;
  private static final int MODULE = 6;
  private static final int MODULE_2 = 7;
  private static final int FIRST_OPCODE = 0xf0;

  /**
   * A place between two entries.
   *
   * @param offset of the next byte
   * @param crc of all bytes before it
   */
  public record Position(long offset, long crc, int version, long database) {
    public static final Position START = new Position(0, 0, 0, 0);
  }

  /** Hears of the module data that is skipped. */
  public interface ModuleListener {
    void key(long database, byte[] name, String moduleType) throws IOException;

    /** Data outside any key, such as the definition of a search index. */
    void auxiliary(String moduleType);

    /** Whether keys of this module type are returned as entries instead. */
    default boolean reads(RdbType type) {
      return false;
    }
  }

  /** Opens the file again, at its first byte. */
  public interface Reopener {
    InputStream open() throws IOException;
  }

  private final RdbInput in;
  private final RdbReader reader;
  private @Nullable ModuleListener modules;
  private int version;
  private long database;
  private boolean checksummed;
  /** Of the key whose value is next. */
  private @Nullable RdbType type;

  /**
   * @param in stands at that place; it is read ahead
   * @param stringBytesMax longer strings than this are refused, for they must be in memory
   */
  public RdbFile(InputStream in, Position from, long stringBytesMax) {
    this.in = new RdbInput(in, from.offset, from.crc);
    this.reader = RdbReader.ofFile(this.in, stringBytesMax);
    this.version = from.version;
    this.database = from.database;
  }

  /** Skips the data of modules from now on. By default it is refused. */
  public void skipModules(ModuleListener listener) {
    modules = listener;
  }

  /**
   * Reads the hash templates before the place at which this reading starts, if the file's version can have any. Call it first.
   */
  public void recallTemplates(Reopener file) throws IOException {
    if (!hasTemplates()) {
      return;
    }
    try (InputStream start = file.open()) {
      RdbFile head = new RdbFile(start, Position.START, reader.stringBytesMax());
      head.skipModules(new IgnoredModules());
      boolean beforeKeys = true;
      while (beforeKeys && head.offset() < offset()) {
        RdbEntry entry = head.next();
        beforeKeys = entry instanceof Aux || entry instanceof Library;
      }
      reader.templates().addAll(head.reader.templates());
    }
  }

  private static final class IgnoredModules implements ModuleListener {
    @Override
    public void key(long database, byte[] name, String moduleType) {
      // Templates precede the keys.
    }

    @Override
    public void auxiliary(String moduleType) {
      // The first reading has reported it.
    }
  }

  private boolean hasTemplates() {
    return RdbType.of(RdbType.HASH_TEMPLATE_ARRAY_REF.code(), version) != null;
  }

  /** Between two entries: where the next one begins. */
  public Position position() {
    return new Position(in.offset(), in.crc(), version, database);
  }

  /** Of the next byte; cheaper than {@link #position}. */
  public long offset() {
    return in.offset();
  }

  /** Whether the file has ended with a correct checksum. Old files and those of {@code rdbchecksum no} have none. */
  public boolean wasChecksummed() {
    return checksummed;
  }

  /** What follows the file's end. */
  public InputStream rest() {
    return in.rest();
  }

  /** The next entry; null: the file has ended and is whole. */
  public @Nullable RdbEntry next() throws IOException {
    return guarded(this::takeEntry).orElse(null);
  }

  /** Hands out the value of the last key. It must be read. */
  public void value(RdbValue to) throws IOException {
    RdbType told = takeType();
    reader.takeSkipped();
    guarded(() -> {
      RdbValue.read(told, reader, to);
      return told;
    });
  }

  /**
   * Keeps the bytes of the value that is read next, as long as there are few.
   *
   * @param bytesMax and no more; 0: none
   */
  public void keepValue(int bytesMax) {
    in.startCopy(bytesMax);
  }

  /** The value that was read, as DUMP would give it; null: it was too long, is a {@link ModuleValue}, or needs a template. */
  public byte @Nullable [] keptValue(RdbType told) {
    byte[] value = in.endCopy();
    return value == null || told.kind().isModule() || told.refersToTemplate()
        ? null
        : Payload.of(told, value);
  }

  /** What was skipped of the value that was read last. */
  public Map<UnsupportedPart, Long> takeSkipped() {
    return reader.takeSkipped();
  }

  private RdbType takeType() {
    RdbType told = type;
    if (told == null) {
      throw new IllegalStateException("no value is next");
    }
    type = null;
    return told;
  }

  @FunctionalInterface
  private interface Reading<T> {
    T run() throws IOException;
  }

  private <T> T guarded(Reading<T> reading) throws IOException {
    long start = in.offset();
    try {
      return reading.run();
    } catch (DamagedException damaged) {
      throw new RdbDamage(in.offset(), damaged.getMessage() + " (in the entry that starts at byte " + start
          + ")");
    } catch (TooLongException tooLong) {
      throw new RdbDamage(in.offset(), "a string of " + tooLong.getMessage()
          + " (in the entry that starts at byte " + start
          + "): it needs more memory, or the file is damaged");
    } catch (UncheckedIOException trouble) {
      throw trouble.getCause();
    }
  }

  private Optional<RdbEntry> takeEntry() throws IOException {
    if (type != null) {
      throw new IllegalStateException("the value of the last key was not read");
    }
    if (version == 0) {
      takeHead();
    }
    long expireAtMs = 0;
    while (true) {
      int code = reader.takeByte();
      switch (code) {
        case EXPIRE -> expireAtMs = 1000 * reader.takeInt();
        case EXPIRE_MS -> expireAtMs = reader.takeLong();
        case FREQUENCY -> reader.takeByte();
        case IDLE -> reader.takeLength();
        case SLOT_INFO -> {
          // A cluster node's sizing hint: slot, keys, expiring keys.
          reader.takeLength();
          reader.takeLength();
          reader.takeLength();
        }
        case HASH_TEMPLATE -> {
          if (!hasTemplates()) {
            throw unsupported(code);
          }
          reader.templates().readTemplate();
        }
        case SELECT -> database = reader.takeLength();
        case AUX -> {
          return Optional.of(takeAux());
        }
        case RESIZE -> {
          return Optional.of(new Sizes(reader.takeLength(), reader.takeLength()));
        }
        case FUNCTION_2 -> {
          return Optional.of(new Library(reader.takeString()));
        }
        case MODULE_2, MODULE_AUX -> {
          Optional<RdbEntry> key = takeModule(code, expireAtMs);
          if (key.isPresent()) {
            return key;
          }
          expireAtMs = 0;
        }
        case END -> {
          checkSum();
          return Optional.empty();
        }
        default -> {
          RdbType known = known(code);
          type = known;
          return Optional.of(new Key(database, reader.takeString(), known, expireAtMs));
        }
      }
    }
  }

  private Aux takeAux() {
    Aux aux = new Aux(reader.takeString(), reader.takeString());
    if (RdbFileWriter.PRODUCER.equals(new String(aux.name(), StandardCharsets.ISO_8859_1))) {
      version = Math.max(version, RdbType.STREAM_LISTPACKS_5.version());
    }
    return aux;
  }

  private void takeHead() throws RdbDamage {
    String head = new String(reader.take(MAGIC.length() + VERSION_DIGITS), StandardCharsets.ISO_8859_1);
    String digits = head.substring((head.startsWith(MAGIC) ? MAGIC : VALKEY_MAGIC).length());
    if (!head.matches("(" + MAGIC + "|" + VALKEY_MAGIC + ")\\d+")) {
      throw new RdbDamage(0, "not an RDB file: it does not start with " + MAGIC + " and a version");
    }
    version = Integer.parseInt(digits);
    if (version < 1 || !RdbVersion.isKnown(version)) {
      throw new RdbDamage(MAGIC.length(), "RDB version " + version
          + " is not supported; the newest supported are " + RdbVersion.MAX_REDIS + " (Redis 8.10) and "
          + RdbVersion.VALKEY + " (Valkey 9)");
    }
  }

  /** Empty if the entry was skipped. */
  private Optional<RdbEntry> takeModule(int code, long expireAtMs) throws IOException {
    if (modules == null) {
      throw unsupported(code);
    }
    if (code == MODULE_AUX) {
      modules.auxiliary(ModuleDump.skip(reader.takeLength(), reader));
      return Optional.empty();
    }
    byte[] name = reader.takeString();
    long id = reader.takeLength();
    RdbType known = ModuleDump.typeOf(id);
    if (known == null || !modules.reads(known)) {
      modules.key(database, name, ModuleDump.skip(id, reader));
      return Optional.empty();
    }
    type = known;
    return Optional.of(new Key(database, name, known, expireAtMs));
  }

  private RdbType known(int code) throws RdbDamage {
    RdbType known = RdbType.of(code, version);
    if (known != null) {
      return known;
    }
    throw unsupported(code);
  }

  private RdbDamage unsupported(int code) {
    long at = in.offset() - 1;
    return switch (code) {
      case MODULE_AUX -> new RdbDamage(at, "the file has module data, which is not supported");
      case MODULE, MODULE_2 -> new RdbDamage(at, "a key has a module type, which is not supported");
      case FUNCTION_EARLY -> new RdbDamage(at,
          "functions from a Redis 7.0 release candidate are not supported");
      default -> new RdbDamage(at, (code >= FIRST_OPCODE ? "an entry" : "a value") + " has the unknown type "
          + code);
    };
  }

  private void checkSum() throws RdbDamage {
    if (version < VERSION_WITH_CHECKSUM) {
      return;
    }
    long computed = in.crc();
    long told = reader.takeLong();
    if (told != 0 && told != computed) {
      HexFormat hex = HexFormat.of();
      throw new RdbDamage(in.offset(), "the computed checksum is " + hex.toHexDigits(computed)
          + ", but the stored checksum is " + hex.toHexDigits(told) + ": the file is damaged");
    }
    checksummed = told != 0;
  }
}
