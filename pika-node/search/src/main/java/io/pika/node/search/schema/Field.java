package io.pika.node.search.schema;

import static java.util.Objects.requireNonNull;

import io.pika.node.json.path.JsonPath;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A field of an index.
 *
 * @param number its position in the schema, which its rows carry
 * @param identifier the hash field or JSON path that it reads
 * @param name what queries call it
 * @param path null in an index of hashes
 * @param separator of tags; empty if a value is one tag
 */
public record Field(int number, String identifier, String name, @Nullable JsonPath path, Type type,
    Set<Option> options,
    double weight, String separator, @Nullable VectorSpec vectorSpec) {
  /** What it holds. */
  public enum Type {
    TEXT, TAG, NUMERIC, GEO, VECTOR
  }

  /** Options without a value. Every field can sort results and be searched by suffix, with or without the option. */
  public enum Option {
    CASESENSITIVE, SORTABLE, UNF, NOSTEM, NOINDEX, WITHSUFFIXTRIE, INDEXEMPTY, INDEXMISSING
  }

  static Field parse(Args args, int number, Schema.KeyType keyType) {
    String identifier = args.takeText();
    String name = args.takeIf("AS") ? args.takeText() : identifier;
    if (!args.hasNext()) {
      throw Syntax.unsupported("field option", identifier);
    }
    Type type = Syntax.choice(Type.class, "type of field " + Syntax.quoted(name) + ":", args.takeText());
    VectorSpec vector = type == Type.VECTOR ? VectorSpec.parse(args) : null;
    Set<Option> options = EnumSet.noneOf(Option.class);
    double weight = 1;
    String separator = keyType == Schema.KeyType.HASH ? "," : "";
    for (int before = -1; before != args.remaining() && !startsField(args);) {
      before = args.remaining();
      if (type == Type.TEXT && args.takeIf("WEIGHT")) {
        weight = args.takeDouble();
      } else if (type == Type.TAG && args.takeIf("SEPARATOR")) {
        separator = args.takeText();
      } else if (args.takeIf("PHONETIC")) {
        throw Syntax.unsupported("field option", "PHONETIC");
      } else {
        Arrays.stream(Option.values()).filter(option -> args.takeIf(option.name())).findFirst()
            .ifPresent(options::add);
      }
    }
    if (separator.length() > 1 || weight < 0 || Double.isInfinite(weight)) {
      throw new RefusalException("ERR SEPARATOR takes one character, and WEIGHT a number of at least 0");
    }
    return new Field(number, identifier, name,
        keyType == Schema.KeyType.JSON ? Syntax.path(identifier) : null, type, options,
        weight, separator, vector);
  }

  /** A field may be called "weight". */
  private static boolean startsField(Args args) {
    Args ahead = new Args(args.request(), args.request().size() - args.remaining());
    return ahead.takeIf("WEIGHT")
        && (ahead.takeIf("AS") || Arrays.stream(Type.values()).anyMatch(type -> ahead.takeIf(type.name())));
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  /** Whether it is sortable, and its values are case-folded for that. Redis implies UNF where this is false. */
  public boolean isNormalized() {
    return has(Option.SORTABLE) && !has(Option.UNF) && !has(Option.CASESENSITIVE) && type != Type.NUMERIC
        && path == null;
  }

  public VectorSpec vector() {
    return requireNonNull(vectorSpec);
  }

  public String foldTag(String tag) {
    return has(Option.CASESENSITIVE) ? tag : Analyzer.fold(tag);
  }
}
