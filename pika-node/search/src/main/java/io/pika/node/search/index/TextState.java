package io.pika.node.search.index;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.Optional;

/**
 * The state of an index's posting blocks in one slot.
 *
 * <pre>| format = 1 | nextNumber | segmentPostings | unconverted | conversionKey |</pre>
 *
 * @param segmentPostings how many postings the newest segment has been given
 * @param unconverted the documents that have no number, and a row for each posting
 * @param conversionKey where the conversion of those continues; empty unless it runs
 */
public record TextState(long nextNumber, long segmentPostings, long unconverted, Bytes conversionKey) {
  private static final int FORMAT = 1;

  /** Empty if the index has no text, or if the feature level does not allow blocks yet. */
  public static Optional<TextState> of(IndexRows index) {
    if (index.schema().fields().stream().noneMatch(TextState::hasBlocks)) {
      return Optional.empty();
    }
    // Another leader may have seen the new level first.
    byte[] stored = index.rows().get(RowNames.textState());
    if (stored != null) {
      return Optional.of(decode(stored));
    }
    return index.slot().featureLevel() < FeatureLevel.LARGE_TABLES
        ? Optional.empty()
        : Optional.of(new TextState(0, 0, index.state().documents(), Bytes.EMPTY));
  }

  public static boolean hasBlocks(Field field) {
    return field.type() == Field.Type.TEXT && !field.has(Field.Option.NOINDEX);
  }

  public boolean awaitsConversion() {
    return unconverted > 0 && conversionKey.size() == 0;
  }

  private static TextState decode(byte[] stored) {
    RowReader in = new RowReader(stored);
    if (in.number() != FORMAT) {
      throw new IllegalStateException("postings format " + stored[0] + " needs a newer version of the node");
    }
    return new TextState(in.number(), in.number(), in.number(), Bytes.of(in.bytes()));
  }

  byte[] encode() {
    return new RowWriter().number(FORMAT).number(nextNumber).number(segmentPostings).number(unconverted)
        .bytes(conversionKey.array()).toArray();
  }
}
