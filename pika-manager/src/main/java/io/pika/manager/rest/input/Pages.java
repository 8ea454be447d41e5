package io.pika.manager.rest.input;

import io.pika.manager.rest.http.Call;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.node.ObjectNode;

/** Lists in pages. A page goes on after a key, not after so many: what comes and goes meanwhile moves nothing. */
public final class Pages {
  private static final int MOST = 1000;

  private Pages() {}

  /** By names, in their order. */
  public static <T> void byName(Call call, String list, Collection<T> all, Function<T, String> name,
      Function<T, ?> view) {
    call.allowQuery("limit", "after");
    String after = call.query("after");
    answer(call, list,
        all.stream().filter(each -> after == null || name.apply(each).compareTo(after) > 0).toList(),
        name, view);
  }

  /** By numbers, in their order. */
  public static <T> void byId(Call call, String list, Collection<T> all, Function<T, Integer> id,
      Function<T, ?> view) {
    call.allowQuery("limit", "after");
    int after = call.query("after", -1, 0, Integer.MAX_VALUE);
    answer(call, list, all.stream().filter(each -> id.apply(each) > after).toList(),
        each -> Integer.toString(id.apply(each)), view);
  }

  /** The first page of {@code rest}. */
  public static <T> void answer(Call call, String list, List<T> rest, Function<T, String> key,
      Function<T, ?> view) {
    int limit = call.query("limit", MOST, 1, MOST);
    ObjectNode json = Call.tree(Map.of(list, rest.stream().limit(limit).map(view).toList()));
    if (rest.size() > limit) {
      json.put("next", key.apply(rest.get(limit - 1)));
    }
    call.answer(200, json);
  }
}
