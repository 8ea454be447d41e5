package io.pika.tests.bench.piece;

import io.pika.node.log.DamagedLogException;
import io.pika.node.log.LogException;
import io.pika.node.log.LogOptions;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordBuffer;
import io.pika.node.log.disk.RealDisk;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Appends of a batch of records, synced once a second. */
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // JMH calls open
public class Log {
  private final Keys keys = new Keys();
  private final RecordBuffer records = new RecordBuffer();
  private Workplace workplace;
  private NodeLog log;
  private long index;

  @Setup
  public void open() throws IOException, DamagedLogException, LogException {
    workplace = Workplace.in(Path.of(System.getProperty("pika.home", "")).toAbsolutePath());
    log = NodeLog.open(new RealDisk(), workplace.directory("log"), new UUID(1, 2), LogOptions.DEFAULT, 0,
        (end, record) -> {}).log();
    log.start();
  }

  /** Or the disk fills. */
  @TearDown(Level.Iteration)
  public void trim() throws LogException, IOException {
    log.sync();
    log.trim(log.endPosition());
  }

  @TearDown
  public void close() throws IOException {
    log.close();
    workplace.close();
  }

  @Benchmark
  @OperationsPerInvocation(Keys.BATCH)
  public long append() throws LogException {
    records.clear();
    for (int i = 0; i < Keys.BATCH; i++) {
      records.begin(1, 0, 1, ++index, 0);
      records.put(keys.next(), keys.value());
      records.end(1);
    }
    return log.append(records);
  }
}
