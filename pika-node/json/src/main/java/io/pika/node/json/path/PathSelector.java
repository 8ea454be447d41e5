package io.pika.node.json.path;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Picks children of a value. */
sealed interface PathSelector {
  void select(Match from, Context context, Consumer<Match> out);

  /** One evaluation of a path. */
  record Context(JsonNode root, PathBudget budget) {}

  record Name(String name) implements PathSelector {
    @Override
    public void select(Match from, Context context, Consumer<Match> out) {
      JsonNode member = from.value().get(name);
      if (member != null) {
        out.accept(new Match(member, from, name, 0));
      }
    }
  }

  /** As in Redis, an index before the start selects the first element. */
  record Index(long index) implements PathSelector {
    @Override
    public void select(Match from, Context context, Consumer<Match> out) {
      long position = index < 0 ? Math.max(0, from.value().size() + index) : index;
      if (from.value().isArray() && position < from.value().size()) {
        out.accept(from.element((int) position));
      }
    }
  }

  record Slice(@Nullable Long start, @Nullable Long end, long step) implements PathSelector {
    @Override
    public void select(Match from, Context context, Consumer<Match> out) {
      int size = from.value().isArray() && step != 0 ? from.value().size() : 0;
      long first = start == null ? (step < 0 ? size - 1 : 0) : bound(start, size);
      long stop = end == null ? (step < 0 ? -1 : size) : bound(end, size);
      for (long i = first; step < 0 ? i > stop : i < stop; i += step) {
        out.accept(from.element((int) i));
      }
    }

    private int bound(long index, int size) {
      int shift = step < 0 ? -1 : 0;
      return Math.clamp(index < 0 ? size + index : index, shift, size + shift);
    }
  }

  /** A filter, or the wildcard. */
  record Children(BiPredicate<JsonNode, Context> condition) implements PathSelector {
    static final Children ALL = new Children((_, _) -> true);

    @Override
    public void select(Match from, Context context, Consumer<Match> out) {
      from.children().forEachRemaining(child -> {
        if (condition.test(child.value(), context)) {
          out.accept(child);
        }
      });
    }
  }

  record Union(List<PathSelector> parts) implements PathSelector {
    @Override
    public void select(Match from, Context context, Consumer<Match> out) {
      context.budget().spend(parts.size());
      parts.forEach(part -> part.select(from, context, out));
    }
  }

  /** Walks without recursion: nested filters would multiply the depth of the stack by that of the document. */
  record Descendants(PathSelector selector) implements PathSelector {
    @Override
    public void select(Match from, Context context, Consumer<Match> out) {
      Deque<Iterator<Match>> levels = new ArrayDeque<>();
      levels.push(List.of(from).iterator());
      while (!levels.isEmpty()) {
        if (!levels.getFirst().hasNext()) {
          levels.pop();
          continue;
        }
        Match next = levels.getFirst().next();
        context.budget().spend(1);
        if (!next.value().isEmpty()) {
          selector.select(next, context, out);
          levels.push(next.children());
        }
      }
    }
  }
}
