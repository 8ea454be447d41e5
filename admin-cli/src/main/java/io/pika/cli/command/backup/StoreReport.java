package io.pika.cli.command.backup;

import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.server.ProbeObjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** The checks of a storage server, each with its own result, and the store's latency. */
final class StoreReport {
  private static final int TIMED_REQUESTS = 5;

  /** What can run on the store. */
  enum Suits {
    CLUSTER("A cluster or a standalone server can use this store, with these settings:"),
    STANDALONE(
        "Only a standalone server can use this store, with these settings; docs/s3.md says what it gives up:"),
    NOTHING("This store cannot be used.");

    private final String advice;

    Suits(String advice) {
      this.advice = advice;
    }

    String advice() {
      return advice;
    }

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  record Line(String check, String result, String detail) {}

  private interface Check {
    boolean passes() throws ObjectStoreException;
  }

  private interface Timed {
    void send(String key) throws ObjectStoreException;
  }

  private final List<Line> lines = new ArrayList<>();
  private Suits suits = Suits.NOTHING;
  private boolean requestFailed;

  private StoreReport() {}

  static StoreReport of(ObjectStore store) {
    StoreReport report = new StoreReport();
    report.run(new ProbeObjects(store, "probe-" + UUID.randomUUID() + "/"));
    return report;
  }

  private void run(ProbeObjects probed) {
    ObjectStore store = probed.store();
    if (!check("write", "", () -> {
      probed.write();
      return true;
    })) {
      return;
    }
    boolean createOnly = check("create-only writes", "it overwrites an existing object",
        probed::isCreateOnly);
    boolean usable = check("read after write", "a new object is not visible at once", probed::areVisible);
    usable &= check("listing order", "pages are not in ascending order", probed::arePagedInOrder);
    usable &= check("delete", "a deleted object is still listed", () -> {
      probed.delete();
      return store.list(probed.prefix()).isEmpty();
    });
    if (usable && !requestFailed) {
      measure(store, probed.prefix());
    }
    if (usable && !requestFailed) {
      suits = createOnly ? Suits.CLUSTER : Suits.STANDALONE;
    }
  }

  private boolean check(String name, String problem, Check check) {
    try {
      boolean passed = check.passes();
      lines.add(passed ? new Line(name, "ok", "") : new Line(name, "fail", problem));
      return passed;
    } catch (ObjectStoreException e) {
      failed(name, e);
      return false;
    }
  }

  private void failed(String name, ObjectStoreException cause) {
    requestFailed = true;
    lines.add(new Line(name, "fail", String.valueOf(cause.getMessage())));
  }

  private void measure(ObjectStore store, String prefix) {
    try {
      time("PUT", prefix, key -> store.putIfAbsent(key, ByteBuffer.allocate(1)));
      time("GET", prefix, key -> store.get(key, 0, 1));
      time("LIST", prefix, key -> store.list(prefix, key, 1));
      time("DELETE", prefix, store::delete);
      String warning = store.warning();
      lines.add(new Line("versioning", warning.isEmpty() ? "ok" : "warn", warning));
    } catch (ObjectStoreException e) {
      failed("further requests", e);
    }
  }

  private void time(String method, String prefix, Timed request) throws ObjectStoreException {
    List<Long> nanos = new ArrayList<>();
    for (int i = 0; i < TIMED_REQUESTS; i++) {
      long started = System.nanoTime();
      request.send(prefix + "timed-" + i);
      nanos.add(System.nanoTime() - started);
    }
    nanos.sort(null);
    lines.add(new Line(method + " latency", "ok",
        String.format(Locale.ROOT, "%.1f ms, the median of %d", nanos.get(TIMED_REQUESTS / 2) / 1e6,
            TIMED_REQUESTS)));
  }

  List<Line> lines() {
    return lines;
  }

  Suits suits() {
    return suits;
  }
}
