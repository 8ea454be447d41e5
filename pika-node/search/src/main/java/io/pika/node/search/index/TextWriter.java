package io.pika.node.search.index;

import static io.pika.node.search.index.DocumentRow.NO_NUMBER;
import static io.pika.node.search.index.PostingBlock.SEGMENT_DOCUMENTS;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.index.PostingBlock.Posting;
import io.pika.node.search.schema.Field;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.ElementWalk;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the documents of one index, and maintains their posting blocks. It collects the changes of several documents, so that each
 * block is written once and all cache misses are fetched together. For one hold of the slot's lock; call {@link #finish} at its end.
 */
final class TextWriter {
  /** A segment takes no more documents then. This bounds the blocks that a write has to log to about 200 KB beside its own postings. */
  private static final int MAX_SEGMENT_POSTINGS = 32_768;
  private static final int MAX_PENDING_BLOCKS = 16_384;
  private static final int CONVERTED_DOCUMENTS = 256;
  private static final int CONVERTED_BYTES = 128 << 10;

  private final IndexRows index;
  private final List<Field> fields;
  private final TextState opened;
  private final Map<Bytes, NavigableMap<Integer, Optional<Posting>>> pending = new LinkedHashMap<>();
  private long nextNumber;
  private long segmentPostings;
  private long unconverted;
  private Bytes conversionKey;

  /** The number of a document after an update, and how many more postings it has than before. */
  record Result(long number, int addedPostings) {}

  TextWriter(IndexRows index, TextState state) {
    this.index = index;
    this.fields = index.schema().fields().stream().filter(TextState::hasBlocks).toList();
    this.opened = state;
    this.nextNumber = state.nextNumber();
    this.segmentPostings = state.segmentPostings();
    this.unconverted = state.unconverted();
    this.conversionKey = state.conversionKey();
  }

  /** A row is null where the key is no document. */
  Result update(Bytes key, @Nullable DocumentRow before, @Nullable DocumentRow after) {
    long from = before == null ? NO_NUMBER : before.number();
    if (before != null && after != null && from != NO_NUMBER && hasSameText(before, after)) {
      return new Result(from, 0);
    }
    Map<Bytes, Posting> old = postings(before);
    Map<Bytes, Posting> wanted = postings(after);
    if (before != null && from == NO_NUMBER) {
      old.keySet().forEach(term -> index.rows().delete(RowNames.join(term.array(), key.array())));
      unconverted--;
    }
    // A document that grows moves to the newest segment, or its own could exceed the limit.
    boolean stays = from != NO_NUMBER && after != null && wanted.size() <= old.size();
    if (stays) {
      old.keySet().stream().filter(term -> !wanted.containsKey(term))
          .forEach(term -> change(term, from, Optional.empty()));
    } else if (from != NO_NUMBER) {
      old.keySet().forEach(term -> change(term, from, Optional.empty()));
      index.rows().delete(RowNames.keyOfNumber(from));
    }
    long to = stays ? from : after == null ? NO_NUMBER : allocate(key, wanted.size());
    wanted.forEach((term, posting) -> {
      if (!stays || !posting.equals(old.get(term))) {
        change(term, to, Optional.of(posting));
      }
    });
    if (pending.size() >= MAX_PENDING_BLOCKS) {
      writeBlocks();
    }
    return new Result(to, wanted.size() - old.size());
  }

  private boolean hasSameText(DocumentRow before, DocumentRow after) {
    return before.length() == after.length()
        && fields.stream().allMatch(field -> Arrays.equals(before.encoded(field), after.encoded(field)));
  }

  /** By {@link RowNames#term}. */
  private Map<Bytes, Posting> postings(@Nullable DocumentRow row) {
    Map<Bytes, Posting> postings = new LinkedHashMap<>();
    if (row == null) {
      return postings;
    }
    Posting ofWord = new Posting(row.length(), 1, 1);
    Posting ofStem = new Posting(row.length(), 1, 0);
    for (Field field : fields) {
      FieldValues values = row.of(field);
      for (int i = 0; i < values.terms().size(); i++) {
        String word = values.terms().get(i);
        postings.merge(Bytes.of(RowNames.term(field, word)), ofWord, Posting::plus);
        if (!values.stem(i).equals(word)) {
          postings.merge(Bytes.of(RowNames.term(field, values.stem(i))), ofStem, Posting::plus);
        }
      }
    }
    return postings;
  }

  private long allocate(Bytes key, int postings) {
    if (segmentPostings + postings > MAX_SEGMENT_POSTINGS) {
      nextNumber = Math.ceilDiv(nextNumber, SEGMENT_DOCUMENTS) * SEGMENT_DOCUMENTS;
    }
    segmentPostings = nextNumber % SEGMENT_DOCUMENTS == 0 ? postings : segmentPostings + postings;
    index.rows().put(RowNames.keyOfNumber(nextNumber), key.array());
    return nextNumber++;
  }

  private void change(Bytes term, long number, Optional<Posting> posting) {
    pending.computeIfAbsent(Bytes.of(RowNames.block(term.array(), number / SEGMENT_DOCUMENTS)),
        _ -> new TreeMap<>()).put((int) (number % SEGMENT_DOCUMENTS), posting);
  }

  private void writeBlocks() {
    Map<Bytes, Optional<byte[]>> stored = new HashMap<>();
    CacheMissException.forEach(pending.keySet(),
        name -> stored.put(name, Optional.ofNullable(index.rows().get(name.array()))));
    pending.forEach((name, changes) -> {
      byte[] block = PostingBlock.changed(stored.getOrDefault(name, Optional.empty()).orElse(null), changes);
      if (block == null) {
        index.rows().delete(name.array());
      } else {
        index.rows().put(name.array(), block);
      }
    });
    pending.clear();
  }

  /**
   * Moves the postings of the next few documents into blocks, and returns how many it has converted. It reads only their forward rows,
   * so no match changes.
   */
  int convertPage() {
    Map<Bytes, DocumentRow> rows = new LinkedHashMap<>();
    byte[] from = RowNames.join(RowNames.documents(), conversionKey.array());
    conversionKey = Bytes.EMPTY;
    try (ElementWalk walk = index.rows().walk(from, RowNames.end(RowNames.documents()))) {
      for (long bytes = 0; conversionKey.size() == 0 && walk.next();) {
        if (rows.size() == CONVERTED_DOCUMENTS || bytes >= CONVERTED_BYTES) {
          conversionKey = RowNames.keyOf(walk.name());
        } else {
          byte[] stored = walk.value();
          bytes += stored.length;
          rows.put(RowNames.keyOf(walk.name()), DocumentRow.decode(stored));
        }
      }
    }
    rows.values().removeIf(row -> row.number() != NO_NUMBER);
    rows.forEach((key, row) -> index.rows().put(RowNames.join(RowNames.documents(), key.array()),
        row.withNumber(update(key, row, row).number()).encode()));
    if (conversionKey.size() == 0) {
      unconverted = 0;
    }
    return rows.size();
  }

  void finish() {
    writeBlocks();
    TextState state = new TextState(nextNumber, segmentPostings, unconverted,
        unconverted == 0 ? Bytes.EMPTY : conversionKey);
    if (!state.equals(opened)) {
      index.rows().put(RowNames.textState(), state.encode());
    }
  }
}
