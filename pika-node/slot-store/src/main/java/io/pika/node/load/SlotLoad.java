package io.pika.node.load;

import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.node.store.transfer.StoredRows;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs one request of {@link LoadStep}s. Collections get ids of this slot, and the store derives the expiry index and the search indexes as
 * for any write. Expired keys are stored too, so that the table is an exact copy.
 */
public final class SlotLoad {
  private static final String FENCED = "TRYAGAIN another attempt is loading this slot";
  /** The cleanup time that marks an unfinished collection, in the year 2109. */
  private static final long UNFINISHED_MS = 1L << 42;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Call(LoadStep step, byte[][] arguments) {}

  private record Open(Bytes key, long elements, long expiries) {}

  private final KeySpace keys;
  private final long attempt;
  private final List<Reply> unopened = new ArrayList<>();
  /** Null between keys, and while the steps of a key are skipped. */
  private @Nullable Open open;

  private SlotLoad(KeySpace keys, long attempt) {
    this.keys = keys;
    this.attempt = attempt;
  }

  public static Reply run(Args args, KeySpace keys) {
    SlotLoad load = new SlotLoad(keys, args.takeLong());
    List<Call> calls = new ArrayList<>();
    while (args.hasNext()) {
      LoadStep step = LoadStep.decode(args.takeBytes());
      byte[][] arguments = new byte[step.arguments][];
      for (int i = 0; i < arguments.length; i++) {
        arguments[i] = args.takeBytes();
      }
      calls.add(new Call(step, arguments));
    }
    return load.run(calls);
  }

  private Reply run(List<Call> calls) {
    LoadClaim claim = LoadClaim.find(keys);
    boolean claims = calls.getFirst().step == LoadStep.CLAIM;
    if (claim == null ? !claims : claim.attempt() > attempt || (claim.attempt() < attempt && !claims)) {
      throw new RefusalException(FENCED);
    }
    if (keys.retry() != null) {
      CacheMissException.forEach(calls, call -> {
        if (call.step.namesKey()) {
          keys.findHead(call.arguments[0]);
        }
      });
    }
    Bytes checkpoint = claim == null ? Bytes.EMPTY : claim.checkpoint();
    for (Call call : calls) {
      apply(call.step, call.arguments, checkpoint);
    }
    List<Reply> reply = new ArrayList<>(List.of(Reply.of(keys.keys()), Reply.bulk(checkpoint.array())));
    reply.addAll(unopened);
    return Reply.array(reply);
  }

  private void apply(LoadStep step, byte[][] arguments, Bytes checkpoint) {
    switch (step) {
      case CLAIM -> new LoadClaim(attempt, checkpoint).store(keys);
      case CHECKPOINT -> new LoadClaim(attempt, Bytes.of(arguments[0])).store(keys);
      case CLEAR -> {
        keys.clear();
        new LoadClaim(attempt, Bytes.EMPTY).store(keys);
      }
      case PUT -> put(arguments[0], arguments[1]);
      case DELETE -> keys.delete(arguments[0]);
      case BEGIN -> open = begin(arguments[0]);
      case CONTINUE -> open = opened(arguments[0], requireNonNull(keys.find(arguments[0])));
      case PATCH -> open = patch(arguments[0], StoredRows.decode(arguments[1]));
      case PUT_ROW, DELETE_ROW, DELETE_RANGE -> changeRows(step, arguments);
      case END -> {
        if (open != null) {
          keys.put(open.key.array(), moved(StoredRows.decode(arguments[0]), open));
        }
        open = null;
      }
    }
  }

  private void put(byte[] key, byte[] stored) {
    Entry entry = StoredRows.decode(stored);
    try (ElementWalk packed = StoredRows.packedElements(stored)) {
      if (packed == null) {
        keys.put(key, entry);
        return;
      }
      long id = keys.newCollection();
      Elements elements = keys.elements(id);
      while (packed.next()) {
        elements.put(packed.name(), packed.value());
      }
      keys.put(key, moved(entry, new Open(Bytes.of(key), id, 0)));
    }
  }

  /** An unfinished collection is a set, which no index reads. Its cleanup keeps it unpacked, and makes a delete drop both collections. */
  private Open begin(byte[] key) {
    Open begun = new Open(Bytes.of(key), keys.newCollection(), keys.newCollection());
    Cleanup mark = new Cleanup.ExpiringFields(UNFINISHED_MS, UNFINISHED_MS, 0, begun.expiries);
    keys.put(key, Entry.collection(Entry.SET, new CollectionHead(begun.elements, 1, new byte[0], mark), 0));
    return begun;
  }

  /** The key may have expired here, or an interrupted attempt may have left another value. */
  private @Nullable Open patch(byte[] key, Entry source) {
    Entry own = keys.find(key);
    if (own == null || own.type() != source.type() || isUnfinished(own)
        || (expiriesOf(own) == 0) != (expiriesOf(source) == 0)) {
      unopened.add(Reply.bulk(key));
      return null;
    }
    return opened(key, own);
  }

  private static Open opened(byte[] key, Entry own) {
    return new Open(Bytes.of(key), own.head().id(), expiriesOf(own));
  }

  private static boolean isUnfinished(Entry entry) {
    return entry.type() == Entry.SET && expiriesOf(entry) != 0;
  }

  private static long expiriesOf(Entry entry) {
    return entry.head().cleanup() instanceof Cleanup.ExpiringFields fields ? fields.index() : 0;
  }

  private void changeRows(LoadStep step, byte[][] arguments) {
    Elements rows = switch (LoadStep.Part.decode(arguments[0])) {
      case CATALOG -> keys.elements(DocumentIndexer.CATALOG);
      case ELEMENTS -> open == null ? null : keys.elements(open.elements);
      case EXPIRIES -> open == null ? null : keys.elements(open.expiries);
    };
    if (rows == null) {
      return;
    }
    if (step == LoadStep.PUT_ROW) {
      rows.put(arguments[1], arguments[2]);
    } else if (step == LoadStep.DELETE_ROW) {
      rows.delete(arguments[1]);
    } else {
      rows.deleteRange(arguments[1], arguments[2].length == 0 ? null : arguments[2]);
    }
  }

  /** The source's entry, with this slot's collection ids. */
  private static Entry moved(Entry source, Open ids) {
    CollectionHead head = source.head();
    Cleanup cleanup = head.cleanup() instanceof Cleanup.ExpiringFields fields
        ? new Cleanup.ExpiringFields(fields.dueMs(), fields.latestMs(), fields.count(), ids.expiries)
        : head.cleanup();
    return Entry.collection(source.type(), new CollectionHead(ids.elements, head.size(), head.own(), cleanup),
        source.expireAtMs());
  }
}
