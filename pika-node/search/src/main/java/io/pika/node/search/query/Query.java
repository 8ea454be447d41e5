package io.pika.node.search.query;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A parsed query. It lists its words and vector ranges by their numbers. */
public record Query(Clause filter, List<Clause.Text> words, List<VectorQuery> ranges,
    @Nullable VectorQuery knn) {
  /** The names of the distances that results have. */
  public List<String> distances() {
    return Stream.concat(ranges.stream(), Stream.ofNullable(knn)).map(VectorQuery::alias)
        .filter(alias -> !alias.isEmpty()).toList();
  }

  public boolean yields(String name) {
    return distances().contains(name);
  }
}
