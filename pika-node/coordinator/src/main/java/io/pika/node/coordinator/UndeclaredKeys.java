package io.pika.node.coordinator;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WrappedKeySpace;
import io.pika.proxy.protocol.Reply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the undeclared keys that a script used in both of its last two runs. Its next run locks and reads them together with the
 * declared ones, instead of in a round trip each. They are only a hint, so scripts may displace each other. Thread-safe.
 */
final class UndeclaredKeys {
  private static final int SCRIPTS = 512;
  private static final int MAX_KEYS = 16;
  private static final int MAX_KEY_BYTES = 256;

  private record Seen(int table, int script, Set<Bytes> lastRun, List<byte[]> repeated) {}

  private final AtomicReferenceArray<@Nullable Seen> scripts = new AtomicReferenceArray<>(SCRIPTS);

  List<byte[]> predict(Submission submission) {
    Seen seen = find(submission);
    return seen == null ? List.of() : seen.repeated;
  }

  /** Runs the procedure, and learns from it if it is a script. */
  Reply run(Submission submission, KeySpace keys) {
    Procedure procedure = submission.procedure();
    if (procedure.script() == 0) {
      return procedure.runOn(keys);
    }
    Recorder recorder = new Recorder(keys,
        procedure.keys().stream().map(Bytes::of).collect(Collectors.toSet()));
    Reply reply = procedure.runOn(recorder);
    Seen before = find(submission);
    List<byte[]> repeated = before == null
        ? List.of()
        : recorder.used.stream().filter(before.lastRun::contains).map(Bytes::array).toList();
    scripts.set(index(submission), new Seen(submission.table(), procedure.script(), recorder.used, repeated));
    return reply;
  }

  private @Nullable Seen find(Submission submission) {
    Seen seen = scripts.get(index(submission));
    return seen != null && seen.table == submission.table() && seen.script == submission.procedure().script()
        ? seen
        : null;
  }

  private static int index(Submission submission) {
    return Math.floorMod(submission.table() * 0x9e3779b9 + submission.procedure().script(), SCRIPTS);
  }

  private static final class Recorder extends WrappedKeySpace {
    private final Set<Bytes> declared;
    private final Set<Bytes> used = new LinkedHashSet<>();

    Recorder(KeySpace keys, Set<Bytes> declared) {
      super(keys);
      this.declared = declared;
    }

    @Override
    public @Nullable Entry find(byte[] key) {
      note(key);
      return super.find(key);
    }

    @Override
    public void put(byte[] key, Entry entry) {
      note(key);
      super.put(key, entry);
    }

    private void note(byte[] key) {
      if (used.size() < MAX_KEYS && key.length <= MAX_KEY_BYTES && !declared.contains(Bytes.of(key))) {
        used.add(Bytes.of(key));
      }
    }
  }
}
