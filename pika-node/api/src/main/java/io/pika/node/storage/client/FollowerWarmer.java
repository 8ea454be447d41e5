package io.pika.node.storage.client;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.node.storage.TableReads.At;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a sample of the reads that hit a server's cache on the server that would take over. Thread-safe. */
final class FollowerWarmer {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerWarmer.class);
  private static final int MAX_SAMPLES = 32;
  private static final int MAX_KEY_BYTES = 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private record Sample(At at, ByteString key) {}

  private final int table;
  private final ReadRouter router;
  private final BlockingQueue<Sample> samples = new ArrayBlockingQueue<>(MAX_SAMPLES);

  FollowerWarmer(int table, ReadRouter router) {
    this.table = table;
    this.router = router;
  }

  /** Drops the key if this round's sample is full. */
  void offer(At at, byte[] key) {
    if (key.length <= MAX_KEY_BYTES && samples.remainingCapacity() > 0) {
      boolean _ = samples.offer(new Sample(at, ByteString.copyFrom(key)));
    }
  }

  boolean hasSamples() {
    return !samples.isEmpty();
  }

  void sendRound(long pin) throws InterruptedException {
    List<Sample> round = new ArrayList<>();
    samples.drainTo(round);
    long offset = round.stream().mapToLong(sample -> sample.at().walOffset()).reduce(pin, Math::max);
    Map<Integer, List<byte[]>> bySlot = round.stream()
        .collect(Collectors.groupingBy(sample -> sample.at().slot(),
            Collectors.mapping(sample -> sample.key().toByteArray(), Collectors.toList())));
    try {
      for (Map.Entry<Integer, List<byte[]>> slot : bySlot.entrySet()) {
        List<Integer> servers = router.servers(slot.getKey());
        if (servers.size() > 1 && !router.suspects().contains(servers.get(1))) {
          router.warm(servers.get(1),
              ReadHeader.newBuilder().setOperation(ReadOperation.READ_WARM).setTable(table)
                  .setSlot(slot.getKey()).setWalOffset(offset).build(),
              slot.getValue(), TIMEOUT);
        }
      }
    } catch (StatusRuntimeException e) {
      LOG.debug("Cannot warm a follower of table {}", table, e);
    }
  }
}
