package io.pika.node.control;

import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.topology.TopologyChange;
import io.pika.core.topology.TopologyCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Puts a snapshot that comes in several updates together; a change comes in one. Each is decoded at once, so it is in memory once. */
final class TopologyAssembly {
  private final List<TopologyChange> parts = new ArrayList<>();

  /** The change that this update completes, or null when more is to come. */
  @Nullable
  TopologyChange add(TopologyUpdate update) {
    TopologyChange last = TopologyCodec.decode(update);
    if (update.getComplete() && parts.isEmpty()) {
      return last;
    }
    parts.add(last);
    if (!update.getComplete()) {
      return null;
    }
    TopologyChange whole = new TopologyChange(last.version(), last.era(), last.snapshot(),
        all(TopologyChange::nodes), all(TopologyChange::tables), last.removedNodes(), last.removedTables(),
        all(TopologyChange::attachments), last.config(), all(TopologyChange::tenants), last.removedTenants());
    parts.clear();
    return whole;
  }

  private <T> List<T> all(Function<TopologyChange, List<T>> entries) {
    return parts.stream().flatMap(part -> entries.apply(part).stream()).toList();
  }
}
