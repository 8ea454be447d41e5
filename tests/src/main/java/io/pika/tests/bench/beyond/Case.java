package io.pika.tests.bench.beyond;

import java.util.Locale;

/** What {@code --cases} selects, in the order in which the cases run. A case is preceded by the load of its data set. */
public enum Case {
  LOAD(DataSet.STRINGS, DataSet.LOAD),
  GET(DataSet.STRINGS, "GET, 50 clients"),
  GET_SINGLE(DataSet.STRINGS, "GET, one client"),
  MIX(DataSet.STRINGS, "Zipfian, 90 % GET, 50 clients"),
  SCAN(DataSet.STRINGS, "SCAN"),
  SET(DataSet.STRINGS, "SET of an existing key, 50 clients"),
  LOAD_AFTER_WAKE(DataSet.STRINGS, "load of new keys after a wake"),
  SMALL(DataSet.SMALL, "GET, 50 clients"),
  JSON(DataSet.JSON, "GET, 50 clients"),
  HASHES(DataSet.HASHES, "HGETALL, 50 clients"),
  SORTED_SETS(DataSet.SORTED_SETS, "ZRANGE of 50, 50 clients");

  final DataSet data;
  private final String operation;

  Case(DataSet data, String operation) {
    this.data = data;
    this.operation = operation;
  }

  String title() {
    return data.title(operation);
  }

  /** Whether it writes to data that is already loaded. */
  boolean isUpdate() {
    return this == MIX || this == SET || this == LOAD_AFTER_WAKE;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
