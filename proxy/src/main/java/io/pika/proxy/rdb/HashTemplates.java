package io.pika.proxy.rdb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Reads the hashes of Redis 8.10 that share their field names in a template. A file lists its templates before its keys, and its hashes refer to
 * them by id. A payload carries the names itself.
 *
 * <pre>
 * template:     | id | count | field | ... |
 * LISTPACK_REF: | listpack of id, value, ... |
 * ARRAY_REF:    | id | value | ... |
 * LISTPACK:     | names | listpack of an unused id, value, ... |
 * ARRAY:        | names | value | ... |
 * names:        | 0 | listpack of fields | , | 1 | count | field | ... |
 * </pre>
 */
final class HashTemplates {
  private static final long NAMES_PACKED = 0;
  private static final long NAMES_COUNTED = 1;
  /** About the heap that a name takes beside its bytes. */
  private static final int NAME_OVERHEAD_BYTES = 64;

  private final RdbReader in;
  private final Map<Long, Template> byId = new HashMap<>();
  private long totalBytes;

  HashTemplates(RdbReader in) {
    this.in = in;
  }

  /** Field names, which must fit in memory together with all templates. */
  private final class Template {
    private final List<byte[]> fields = new ArrayList<>();
    private long bytes;

    void add(byte[] field) {
      bytes += field.length + NAME_OVERHEAD_BYTES;
      if (totalBytes + bytes > in.stringBytesMax()) {
        throw new TooLongException(in.stringBytesMax());
      }
      fields.add(field);
    }
  }

  /** Reads what follows the opcode of a template in a file. */
  void readTemplate() {
    long id = in.takeLength();
    Template template = takeCountedNames();
    if (byId.put(id, template) != null) {
      throw new DamagedException("two hash templates have the id " + id);
    }
    totalBytes += template.bytes;
  }

  /** Takes over the templates that another reader of the same file has read. */
  void addAll(HashTemplates others) {
    byId.putAll(others.byId);
    totalBytes += others.totalBytes;
  }

  /** Reads what follows the type. */
  void readHash(RdbType type, BiConsumer<byte[], byte[]> each) {
    switch (type) {
      case HASH_TEMPLATE_LISTPACK -> {
        Template names = takeNames();
        Listpack values = new Listpack(in.takePack());
        values.nextLong();
        readPackedValues(names, values, each);
      }
      case HASH_TEMPLATE_LISTPACK_REF -> {
        Listpack values = new Listpack(in.takePack());
        readPackedValues(find(values.nextLong()), values, each);
      }
      case HASH_TEMPLATE_ARRAY -> readValues(takeNames(), each);
      case HASH_TEMPLATE_ARRAY_REF -> readValues(find(in.takeLength()), each);
      default -> throw new IllegalStateException(type + " has no template");
    }
  }

  private Template find(long id) {
    Template template = byId.get(id);
    if (template == null) {
      throw new DamagedException("no hash template has the id " + id);
    }
    return template;
  }

  private Template takeNames() {
    long format = in.takeLength();
    if (format == NAMES_COUNTED) {
      return takeCountedNames();
    }
    if (format != NAMES_PACKED) {
      throw new DamagedException("unknown format of a hash template");
    }
    Template template = new Template();
    Listpack names = new Listpack(in.takePack());
    do {
      template.add(names.next());
    } while (names.hasNext());
    return template;
  }

  private Template takeCountedNames() {
    Template template = new Template();
    for (long left = in.takePositiveCount(); left > 0; left--) {
      template.add(in.takePack());
    }
    return template;
  }

  private void readValues(Template template, BiConsumer<byte[], byte[]> each) {
    for (byte[] field : template.fields) {
      give(field, in.takePack(), each);
    }
  }

  private void readPackedValues(Template template, Listpack values, BiConsumer<byte[], byte[]> each) {
    for (byte[] field : template.fields) {
      give(field, values.next(), each);
    }
    if (values.hasNext()) {
      throw new DamagedException("a hash has more values than its template has fields");
    }
  }

  private void give(byte[] field, byte[] value, BiConsumer<byte[], byte[]> each) {
    in.account((long) field.length + value.length);
    each.accept(field, value);
  }
}
