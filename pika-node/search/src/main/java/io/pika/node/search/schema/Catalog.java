package io.pika.node.search.schema;

import io.pika.core.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The indexes and aliases of a table. Every slot stores a copy. The slot of the empty key decides changes, and the others adopt higher versions.
 *
 * <pre>| format = 1 | version | indexes: number, id, name, words | aliases: alias, name |</pre>
 */
public record Catalog(long version, List<Index> indexes, Map<String, String> aliases) {
  public static final Catalog NONE = new Catalog(0, List.of(), Map.of());
  /** Every write of a document reads it, so it must fit the row cache. */
  public static final int MAX_BYTES = 30_000;
  private static final int FORMAT = 1;
  private static final int MAX_INDEXES = 128;

  /**
   * One index.
   *
   * @param number the reserved collection of its rows, which a later index may reuse
   * @param id tells it from earlier indexes with that number
   */
  public record Index(int number, long id, String name, Schema schema) {}

  public Optional<Index> find(String nameOrAlias) {
    String name = aliases.getOrDefault(nameOrAlias, nameOrAlias);
    return indexes.stream().filter(index -> index.name.equals(name)).findAny();
  }

  public Optional<Index> withId(long id) {
    return indexes.stream().filter(index -> index.id == id).findAny();
  }

  public Catalog create(long id, String name, Schema schema) {
    Syntax.checkLimit(indexes.size() + 1L, MAX_INDEXES, "indexes");
    int free = IntStream.rangeClosed(1, MAX_INDEXES)
        .filter(number -> indexes.stream().noneMatch(each -> each.number == number))
        .findFirst().orElseThrow();
    return with(new Index(free, id, name, schema));
  }

  public Catalog with(Index index) {
    return new Catalog(version, Stream.concat(without(index).indexes.stream(), Stream.of(index)).toList(),
        aliases);
  }

  public Catalog without(Index index) {
    return new Catalog(version, indexes.stream().filter(each -> each.id != index.id).toList(), aliases)
        .withAliases(all -> all.values().removeIf(index.name::equals));
  }

  public Catalog withAliases(Consumer<Map<String, String>> change) {
    Map<String, String> changed = new TreeMap<>(aliases);
    change.accept(changed);
    return new Catalog(version, indexes, changed);
  }

  public Catalog at(long newVersion) {
    return new Catalog(newVersion, indexes, aliases);
  }

  public byte[] encode() {
    byte[] bytes = new RowWriter().number(FORMAT).number(version)
        .list(indexes, (out, index) -> out.number(index.number).number(index.id).text(index.name)
            .list(index.schema.words(), (_, word) -> out.bytes(word.array())))
        .list(aliases.entrySet(), (out, alias) -> out.text(alias.getKey()).text(alias.getValue())).toArray();
    Syntax.checkLimit(bytes.length, MAX_BYTES, "bytes of index definitions");
    return bytes;
  }

  public static Catalog decode(byte[] bytes) {
    RowReader in = new RowReader(bytes);
    if (in.number() != FORMAT) {
      throw new IllegalStateException("index format " + bytes[0] + " needs a newer version of the node");
    }
    long version = in.number();
    List<Index> indexes = in.list(_ -> new Index(in.integer(), in.number(), in.text(),
        Schema.parse(in.list(_ -> Bytes.of(in.bytes())))));
    Map<String, String> aliases = new TreeMap<>();
    in.list(_ -> Map.entry(in.text(), in.text()))
        .forEach(alias -> aliases.put(alias.getKey(), alias.getValue()));
    return new Catalog(version, indexes, aliases);
  }
}
