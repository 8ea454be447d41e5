package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.geo.GeoPoint;
import io.pika.node.search.index.RowNames;
import io.pika.node.search.query.Clause;
import io.pika.node.search.query.Scoring;
import io.pika.node.search.query.Term;
import io.pika.node.search.schema.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds a superset of a query's matches from postings. It tries growing limits, so an intersection costs about as much as its rarest part.
 * Empty means that the documents must be scanned.
 *
 * @param ranges the keys within each vector range
 */
record Nominations(IndexReader reader, List<Map<Bytes, Double>> ranges) {
  private static final int FIRST_LIMIT = 128;
  private static final int MAX_LIMIT = 65_536;
  private static final int GROWTH = 8;

  Optional<Set<Bytes>> find(Clause filter) {
    // Beyond a quarter of the documents, a scan is cheaper than lookups.
    int last = Math.clamp(reader.state().documents() / 4, FIRST_LIMIT, MAX_LIMIT);
    for (int limit = FIRST_LIMIT;; limit *= GROWTH) {
      Optional<Set<Bytes>> found = within(filter, Math.min(limit, last));
      if (found.isPresent() || limit >= last) {
        return found;
      }
    }
  }

  private Optional<Set<Bytes>> within(Clause clause, int limit) {
    return switch (clause) {
      case Clause.And and -> and.parts().stream().map(part -> within(part, limit)).flatMap(Optional::stream)
          .findFirst().or(() -> intersection(and, limit));
      case Clause.Or or -> union(or.parts(), part -> within(part, limit), limit);
      case Clause.Weighted weighted -> within(weighted.inner(), limit);
      case Clause.Text text -> ofWord(text, limit);
      case Clause.Tag tag -> ofTerm(tag.field(), tag.term(), limit);
      case Clause.Range range -> between(RowNames.number(range.field(), range.min()),
          RowNames.number(range.field(), range.max()), limit);
      case Clause.Near(Field field, GeoPoint center, double meters) -> within(new Clause.Range(field,
          center.latitude() - GeoPoint.latitudes(meters + 1),
          center.latitude() + GeoPoint.latitudes(meters + 1)), limit);
      case Clause.WithinRange range -> Optional.of(ranges.get(range.number()).keySet());
      case Clause.Not _,Clause.Maybe _,Clause.Missing _ -> Optional.empty();
    };
  }

  /** Two common words may still have few documents in common. */
  private Optional<Set<Bytes>> intersection(Clause.And and, int limit) {
    DocumentNumbers numbers = new DocumentNumbers();
    return reader.text().filter(text -> text.unconverted() == 0)
        .flatMap(_ -> BlockScan.required(and, reader.schema()))
        .filter(words -> words instanceof Clause.And all && all.parts().size() > 1)
        .filter(words -> new BlockScan(reader, words, Scoring.NONE).run((number, _) -> {
          numbers.add(number);
          return numbers.size() < limit;
        })).map(_ -> withKeys(new HashSet<>(), numbers));
  }

  /** Reads rows before blocks, because a conversion moves postings in that direction. */
  private Optional<Set<Bytes>> ofWord(Clause.Text word, int limit) {
    Optional<Set<Bytes>> ofRows = union(word.fields().stream().filter(reader::hasPostingRows).toList(),
        field -> ofTerm(field, word.term(), limit), limit);
    if (ofRows.isEmpty()
        || word.fields().stream().anyMatch(field -> postings(field, word.term()).isEmpty())) {
      return Optional.empty();
    }
    DocumentNumbers numbers = new DocumentNumbers();
    // Also below the feature level of blocks, which may be reached during the query.
    word.fields().stream().flatMap(field -> postings(field, word.term()).stream())
        .forEach(terms -> BlockCursor.collect(reader, terms, numbers, limit));
    return ofRows.filter(keys -> keys.size() + numbers.size() < limit).map(keys -> withKeys(keys, numbers));
  }

  private Set<Bytes> withKeys(Set<Bytes> keys, DocumentNumbers numbers) {
    reader.keys(numbers, key -> {
      keys.add(key);
      reader.budget().checkRoom((long) keys.size() * key.size());
    });
    return keys;
  }

  private Optional<Set<Bytes>> ofTerm(Field field, Term term, int limit) {
    List<byte[]> prefixes = postings(field, term);
    return prefixes.isEmpty()
        ? Optional.empty()
        : union(prefixes, prefix -> between(prefix, prefix, limit), limit);
  }

  /** The prefixes of a term's postings, the stem's first. None if they are not adjacent. */
  static List<byte[]> postings(Field field, Term term) {
    return switch (term) {
      case Term.Word word -> Stream
          .concat(Stream.ofNullable(field.has(Field.Option.NOSTEM) ? null : word.stem()),
              Stream.of(word.text()))
          .distinct().map(each -> RowNames.term(field, each)).toList();
      case Term.Prefix prefix -> List.of(RowNames.termsFrom(field, prefix.text()));
      case Term.Wildcard _,Term.Fuzzy _ -> List.of();
    };
  }

  private static <T> Optional<Set<Bytes>> union(List<T> parts, Function<T, Optional<Set<Bytes>>> find,
      int limit) {
    Set<Bytes> all = new HashSet<>();
    for (T part : parts) {
      Optional<Set<Bytes>> found = find.apply(part);
      found.ifPresent(all::addAll);
      if (found.isEmpty() || all.size() > limit) {
        return Optional.empty();
      }
    }
    return Optional.of(all);
  }

  private Optional<Set<Bytes>> between(byte[] firstPrefix, byte[] lastPrefix, int limit) {
    Set<Bytes> keys = new HashSet<>();
    long read = reader.scan(firstPrefix, RowNames.end(lastPrefix), limit, (_, _, value) -> value,
        (key, _) -> {
          keys.add(key);
          reader.budget().checkRoom((long) keys.size() * key.size());
        });
    return read < limit ? Optional.of(keys) : Optional.empty();
  }
}
