package io.pika.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Transfers and audits over one account per slot, and their checker. Every account starts at 0. */
final class SimulatedBank {
  private final SimulatedCluster cluster;
  private final List<byte[]> accounts;
  private final List<Transfer> transfers = new ArrayList<>();
  private final List<CompletableFuture<Reply>> audits = new ArrayList<>();

  /** An undeclared key is locked on first use, as in a script. */
  enum Keys {
    DECLARED, UNDECLARED
  }

  /** @param receipt a key that counts how often it was applied */
  private record Transfer(int from, int to, long amount, Bytes receipt, CompletableFuture<Reply> reply) {}

  SimulatedBank(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.accounts = cluster.slots.stream().map(slot -> cluster.keyIn(slot.slot())).toList();
  }

  CompletableFuture<Reply> transfer(int node, int from, int to, Keys declared) {
    long amount = 1L + cluster.random.nextInt(1_000_000);
    byte[] receipt = Bytes.of("receipt" + transfers.size()).array();
    CompletableFuture<Reply> reply = submit(node, declared,
        List.of(accounts.get(from), accounts.get(to), receipt), keys -> {
          add(keys, accounts.get(from), -amount);
          add(keys, accounts.get(to), amount);
          add(keys, receipt, 1);
          return Reply.OK;
        });
    transfers.add(new Transfer(from, to, amount, Bytes.of(receipt), reply));
    return reply;
  }

  /** Reads the accounts against the lock order. */
  CompletableFuture<Reply> audit(int node, Keys declared) {
    audits.add(submit(node, declared, accounts,
        keys -> Reply.of(accounts.reversed().stream().mapToLong(account -> value(keys, account)).sum())));
    return audits.getLast();
  }

  private CompletableFuture<Reply> submit(int node, Keys declared, List<byte[]> keys,
      Function<KeySpace, Reply> body) {
    return cluster.submit(node,
        new Procedure(declared == Keys.DECLARED ? keys : List.of(), List.of(), body, error -> error));
  }

  static void add(KeySpace keys, byte[] key, long amount) {
    keys.put(key,
        Entry.string(ByteBuffer.allocate(Long.BYTES).putLong(value(keys, key) + amount).array(), 0));
  }

  private static long value(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    return entry == null ? 0 : ByteBuffer.wrap(entry.value()).getLong();
  }

  private long stored(byte[] key) {
    return value(cluster.slotOf(key).keys, key);
  }

  /** Returns how many transfers were applied. */
  long check() {
    cluster.settle();
    long[] expected = new long[accounts.size()];
    for (Transfer transfer : transfers) {
      Reply reply = transfer.reply.getNow(Reply.NIL);
      long applied = stored(transfer.receipt.array());
      assertThat(reply).isIn(Reply.OK, TransactionErrors.UNKNOWN, TransactionErrors.UNAVAILABLE,
          TransactionErrors.LOCK_TIMEOUT);
      assertThat(applied).as("anomaly: applications of a transfer that returned %s", reply)
          .isBetween(reply.equals(Reply.OK) ? 1L : 0L,
              reply.equals(Reply.OK) || reply.equals(TransactionErrors.UNKNOWN) ? 1L : 0L);
      expected[transfer.from] -= applied * transfer.amount;
      expected[transfer.to] += applied * transfer.amount;
    }
    assertThat(accounts.stream().mapToLong(this::stored).toArray()).as("anomaly: balances")
        .isEqualTo(expected);
    for (CompletableFuture<Reply> audit : audits) {
      assertThat(audit.getNow(Reply.NIL)).as("anomaly: an audit's total").isIn(Reply.of(0),
          TransactionErrors.UNKNOWN, TransactionErrors.UNAVAILABLE, TransactionErrors.LOCK_TIMEOUT);
    }
    return transfers.stream().mapToLong(transfer -> stored(transfer.receipt.array())).sum();
  }
}
