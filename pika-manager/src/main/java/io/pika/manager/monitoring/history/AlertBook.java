package io.pika.manager.monitoring.history;

import io.pika.manager.plan.Alert;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Since when what is wrong has been so; what passes by itself in a moment is not told. Used by one thread. */
public final class AlertBook {
  private Map<Alert.Subject, Standing> known = Map.of();

  /** An alert that lasts. */
  public record Standing(Alert alert, long sinceMs) {
    boolean isTold(long nowMs) {
      return nowMs - sinceMs >= alert.code().patienceMs();
    }
  }

  AlertBook() {}

  /** Takes what is wrong now, and gives what people should hear of: the worst first, then the oldest. */
  List<Standing> next(List<Alert> alerts, long nowMs) {
    Map<Alert.Subject, Standing> now = new HashMap<>();
    for (Alert alert : alerts) {
      Standing before = known.get(alert.subject());
      now.putIfAbsent(alert.subject(), new Standing(alert, before == null ? nowMs : before.sinceMs));
    }
    known = now;
    List<Standing> told = new ArrayList<>(now.values().stream().filter(each -> each.isTold(nowMs)).toList());
    told.sort(Comparator.comparing((Standing each) -> each.alert.code().severity()).reversed()
        .thenComparing(Standing::sinceMs).thenComparing(each -> each.alert.text()));
    return told;
  }
}
