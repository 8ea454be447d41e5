package io.pika.node.engine.scan;

import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.ScanPage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A page that is read under the slot's lock and filtered after it. One match can take tens of milliseconds, and event loops wait for that lock. */
final class UnfilteredPage {
  private final KeyFilter filter;
  private final List<Byte> types = new ArrayList<>();
  private final ScanPage all;

  UnfilteredPage(KeySpace keys, byte @Nullable [] after, KeyFilter filter, int limit) {
    this.filter = filter;
    KeyFilter noting = (_, type) -> types.add(type);
    this.all = keys.scan(after,
        filter instanceof KeyFilter.Within within ? new KeyFilter.Within(within.span(), noting) : noting,
        limit);
  }

  ScanPage filtered() {
    List<byte[]> accepted = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      if (filter.accepts(all.keys().get(i), types.get(i))) {
        accepted.add(all.keys().get(i));
      }
    }
    return new ScanPage(accepted, all.last(), all.looked());
  }
}
