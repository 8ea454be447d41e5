package io.pika.node.search.schema;

import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed definition of an index.
 *
 * @param words the arguments of FT.CREATE after the name, and those of each FT.ALTER; this is what is stored. It lacks the options
 *     that have no effect, which nodes of 0.3.0 could not parse.
 * @param hasOwnStopWords whether the definition has STOPWORDS
 * @param scoreField empty if all documents have the default score
 */
public record Schema(List<Bytes> words, KeyType keyType, List<Bytes> prefixes, Analyzer analyzer,
    boolean hasOwnStopWords, double score, String scoreField,
    List<String> options, List<Field> fields) {
  public static final String SKIP_INITIAL_SCAN = "SKIPINITIALSCAN";
  private static final int MAX_FIELDS = 255;

  /** The type of the indexed keys. */
  public enum KeyType {
    HASH, JSON
  }

  public static Schema parse(List<Bytes> words) {
    Args args = Syntax.argsOf(words);
    KeyType keyType = KeyType.HASH;
    List<Bytes> prefixes = List.of();
    Analyzer analyzer = Analyzer.DEFAULT;
    boolean hasOwnStopWords = false;
    List<Bytes> stored = new ArrayList<>(words);
    double score = 1;
    String scoreField = "";
    List<String> options = new ArrayList<>();
    while (args.hasNext() && !args.takeIf("SCHEMA")) {
      String word = args.takeText();
      String option = word.toUpperCase(Locale.ROOT);
      switch (option) {
        case "ON" -> keyType = Syntax.choice(KeyType.class, "key type", args.takeText());
        case "PREFIX" -> prefixes = Syntax.rest(Syntax.counted(args));
        case "LANGUAGE" -> analyzer = analyzer.in(args.takeText());
        case "SCORE" -> score = args.takeDouble();
        case "SCORE_FIELD" -> scoreField = args.takeText();
        case "STOPWORDS" -> {
          hasOwnStopWords = true;
          analyzer = new Analyzer(analyzer.language(), Syntax.rest(Syntax.counted(args)).stream()
              .map(each -> Analyzer.fold(each.utf8())).collect(Collectors.toUnmodifiableSet()));
        }
        // They shrink Redis's postings. Ours have no positions, and BM25 needs their frequencies.
        case "NOOFFSETS", "NOFREQS", "NOFIELDS" -> stored.remove(stored.size() - args.remaining() - 1);
        // It speeds up Redis's negations.
        case "INDEXALL" -> {
          if (!args.takeIf("ENABLE") && !args.takeIf("DISABLE")) {
            throw new RefusalException("ERR INDEXALL takes ENABLE or DISABLE");
          }
          int end = stored.size() - args.remaining();
          stored.subList(end - 2, end).clear();
        }
        case SKIP_INITIAL_SCAN, "MAXTEXTFIELDS", "NOHL" -> options.add(option);
        default -> throw Syntax.unsupported("index option", word);
      }
    }
    return new Schema(stored, keyType, prefixes.isEmpty() ? List.of(Bytes.EMPTY) : prefixes, analyzer,
        hasOwnStopWords, score, scoreField, options, parseFields(args, keyType));
  }

  private static List<Field> parseFields(Args args, KeyType keyType) {
    Map<String, Field> fields = new LinkedHashMap<>();
    while (args.hasNext()) {
      Field field = Field.parse(args, fields.size(), keyType);
      if (fields.put(field.name(), field) != null) {
        throw new RefusalException("ERR Duplicate field in schema - " + field.name());
      }
      Syntax.checkLimit(fields.size(), MAX_FIELDS, "fields");
    }
    if (fields.isEmpty()) {
      throw new RefusalException("ERR Fields arguments are missing");
    }
    return List.copyOf(fields.values());
  }

  public Schema withFields(List<Bytes> added) {
    // Alone first, so that they cannot continue the last field.
    int count = parseFields(Syntax.argsOf(added), keyType).size();
    Schema longer = parse(Stream.concat(words.stream(), added.stream()).toList());
    if (longer.fields.size() != fields.size() + count) {
      throw new RefusalException(Reply.SYNTAX_ERROR);
    }
    return longer;
  }

  public @Nullable Field field(String name) {
    return fields.stream().filter(field -> field.name().equals(name)).findAny().orElse(null);
  }

  public boolean covers(byte[] key) {
    return prefixes.stream().anyMatch(prefix -> key.length >= prefix.size()
        && Arrays.equals(key, 0, prefix.size(), prefix.array(), 0, prefix.size()));
  }
}
