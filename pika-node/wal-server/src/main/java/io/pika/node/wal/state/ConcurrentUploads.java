package io.pika.node.wal.state;

import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalSnapshot.Upload;
import io.pika.core.rpc.WalWriter;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The large appends in progress of a table with several writers. They cannot be staged at the end of the log, which the other writers
 * move, so each has a scratch stream in the record store. A writer has at most one.
 */
final class ConcurrentUploads {
  private final RecordStore store;
  private final BitSet streamsInUse;
  private final Map<WalWriter, Upload> uploads = new LinkedHashMap<>();

  /** @param streamsInUse shared by the tables of the group; bit n stands for stream -n */
  ConcurrentUploads(List<Upload> saved, RecordStore store, BitSet streamsInUse) {
    this.store = store;
    this.streamsInUse = streamsInUse;
    saved.forEach(this::put);
  }

  /** Returns the upload with this fragment staged, or null if earlier fragments are missing. */
  @Nullable
  Upload stage(WalWriter writer, WalFragment fragment) throws IOException {
    Upload before = uploads.get(writer);
    int staged = before != null && before.getId() == fragment.getUpload() ? before.getStagedBytes() : 0;
    if (fragment.getOffset() != staged) {
      return fragment.getOffset() < staged ? before : null;
    }
    Upload after = Upload.newBuilder().setWriter(writer).setId(fragment.getUpload())
        .setStream(before == null ? -streamsInUse.nextClearBit(1) : before.getStream())
        .setStagedBytes(staged + fragment.getData().size()).build();
    store.write(after.getStream(), staged, fragment.getData().asReadOnlyByteBuffer());
    put(after);
    return after;
  }

  private void put(Upload upload) {
    uploads.put(upload.getWriter(), upload);
    streamsInUse.set(-upload.getStream());
  }

  void discard(Predicate<WalWriter> writers) throws IOException {
    for (Upload upload : save()) {
      if (writers.test(upload.getWriter())) {
        uploads.remove(upload.getWriter());
        streamsInUse.clear(-upload.getStream());
        store.retain(upload.getStream(), 0, 0);
      }
    }
  }

  List<Upload> save() {
    return List.copyOf(uploads.values());
  }
}
