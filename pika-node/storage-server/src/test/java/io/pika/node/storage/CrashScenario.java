package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The life of a table, its branch and that one's branch, with one crash. A new process repeats the step that was interrupted. */
final class CrashScenario {
  private static final int FOLD_BYTES = 70_000;

  private interface Step {
    void run() throws StorageException;
  }

  private final Path directory;
  private final FakeObjectStore store = new FakeObjectStore();
  private final List<ModelTable> live = new ArrayList<>();
  private int pointsUntilCrash;
  private boolean dead;
  private long generation = 1;

  /** @param crashAt counts the points before each PUT and DELETE and after each PUT, from 1 */
  CrashScenario(Path directory, int crashAt) {
    this.directory = directory;
    pointsUntilCrash = crashAt;
    store.before = this::crashIfDue;
    store.after = this::crashIfDue;
  }

  private void crashIfDue(String method, String key) throws ObjectStoreException {
    dead |= (method.equals("PUT") || method.equals("DELETE")) && --pointsUntilCrash == 0;
    if (dead) {
      FakeObjectStore.refuse(method, key);
    }
  }

  /** Returns false if the scenario ended before the crash point. */
  boolean run() throws StorageException {
    ModelTable root = new ModelTable(1, new FakeWal());
    live.add(root);
    write(root, 10);
    write(root, 20);
    step(() -> server(root, 0).settle());
    ModelTable child = branch(root, 10);
    write(root, 30);
    step(() -> server(root, Long.MAX_VALUE).settle());
    assertThat(store.keysEndingIn(".delta")).as("only the shared delta is left").hasSize(1);
    write(child, 40);
    step(() -> server(child, 0).uploader.upload());
    ModelTable grandchild = branch(child, 40);
    drop(root);
    step(() -> server(child, Long.MAX_VALUE).settle());
    server(child, 0).assertLoadsTheModel();
    drop(child);
    server(grandchild, 0).assertLoadsTheModel();
    drop(grandchild);
    assertThat(store.objects.keySet()).isEmpty();
    return pointsUntilCrash <= 0;
  }

  private static void write(ModelTable table, long timeMs) {
    table.clockMs = timeMs;
    table.write(0, new LogRecord.Put(ModelTable.bytes("at " + timeMs), new byte[FOLD_BYTES]));
  }

  private ModelTable branch(ModelTable source, long cutMs) throws StorageException {
    ModelTable branch = source.branch(source.id + 1, cutMs);
    step(() -> server(branch, 0).branchFrom(server(source, 0), cutMs));
    live.add(branch);
    return branch;
  }

  private void drop(ModelTable table) throws StorageException {
    live.remove(table);
    step(() -> server(table, 0).drop());
  }

  private void step(Step step) throws StorageException {
    try {
      step.run();
    } catch (StorageException e) {
      if (!dead) {
        throw e;
      }
      dead = false;
      generation++;
      for (ModelTable table : live) {
        server(table, 0).assertLoadsTheModel();
      }
      step.run();
    }
  }

  private ManualServer server(ModelTable table, long windowStartMs) {
    ManualServer server = new ManualServer(directory, store, table, generation);
    server.windowStartMs = windowStartMs;
    return server;
  }
}
