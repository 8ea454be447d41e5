package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.node.log.position.Digest;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.nio.ByteBuffer;

/** Writes one slot of a table and remembers what the WAL acknowledged. */
final class CheckedTable {
  final Wal.Writer writer;
  private final Wal wal;
  private Wal.SlotEnd end = new Wal.SlotEnd(0, 0, Digest.NONE);
  private ByteString retained = ByteString.EMPTY;
  private long start;

  CheckedTable(Wal wal, int table) throws WalException {
    this.wal = wal;
    writer = new Wal.Writer(table, 0, 0, 1, 77);
    assertThat(WalCluster.retry(() -> wal.fence(writer)).ends()).isEmpty();
  }

  void append(int effectBytes) throws WalException {
    ByteString record = TestRecords.record(writer, 0, end.index() + 1, effectBytes);
    Wal.Extent extent = WalCluster.retry(() -> wal.append(writer, record.asReadOnlyByteBuffer()));
    end = TestRecords.after(end, record);
    retained = retained.concat(record);
    assertThat(extent.end()).isEqualTo(start + retained.size());
  }

  void trimAll() throws WalException {
    start += retained.size();
    retained = ByteString.EMPTY;
    WalCluster.retry(() -> {
      wal.trim(writer.table(), start);
      return true;
    });
  }

  void verify() throws WalException {
    Wal.Fenced fenced = WalCluster.retry(() -> wal.fence(writer));
    assertThat(fenced.ends()).containsExactly(end);
    assertThat(fenced.extent())
        .isEqualTo(new Wal.Extent(writer.table(), start, start + retained.size(), WalCluster.LIMIT_BYTES));
    ByteString read = ByteString.EMPTY;
    for (ByteBuffer more = read(start); more.hasRemaining(); more = read(start + read.size())) {
      read = read.concat(ByteString.copyFrom(more));
    }
    assertThat((Object) read).isEqualTo(retained);
  }

  ByteBuffer read(long offset) throws WalException {
    return WalCluster.retry(() -> wal.read(writer.table(), offset));
  }
}
