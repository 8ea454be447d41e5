package io.pika.node.json.paged;

import io.pika.node.json.text.JsonLimits;
import io.pika.node.store.api.Elements;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The rows that a command replaces, and their replacements. It stops at {@link JsonLimits}, before anything is written. */
final class RowChanges {
  private final Map<Integer, Row> removed = new HashMap<>();
  private final Map<Integer, Row> added = new TreeMap<>();
  private int lastNumber;
  private int spareNumber;
  private long addedBytes;
  private long addedValues;

  RowChanges(int lastNumber) {
    this.lastNumber = lastNumber;
  }

  int lastNumber() {
    return lastNumber;
  }

  int newNumber() {
    int number = spareNumber == 0 ? ++lastNumber : spareNumber;
    spareNumber = 0;
    return number;
  }

  /** Gives the next new row the number of a removed one, so that a page that comes out the same is not written. */
  void reuse(int number) {
    spareNumber = number;
  }

  void remove(int number, Row row) {
    removed.put(number, row);
  }

  void add(int number, Row row) {
    addedBytes += row.textBytes();
    addedValues += row.values();
    JsonLimits.checkBytes(addedBytes - 1);
    JsonLimits.checkValues(addedValues);
    added.put(number, row);
  }

  long byteGrowth() {
    return addedBytes - removed.values().stream().mapToLong(Row::textBytes).sum();
  }

  long valueGrowth() {
    return addedValues - removed.values().stream().mapToLong(Row::values).sum();
  }

  int rowGrowth() {
    return added.size() - removed.size();
  }

  /** Writes the rows that differ. */
  void applyTo(Elements stored) {
    for (Map.Entry<Integer, Row> row : added.entrySet()) {
      Row old = removed.get(row.getKey());
      if (old == null || !old.isSameAs(row.getValue())) {
        stored.put(Row.name(row.getKey()), row.getValue().bytes());
      }
    }
    for (int number : removed.keySet()) {
      if (!added.containsKey(number)) {
        stored.delete(Row.name(number));
      }
    }
  }
}
