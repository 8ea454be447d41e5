package io.pika.tests.bench.beyond;

/** The server that a result belongs to. */
record Subject(Side side, Setup setup) {
  @Override
  public String toString() {
    return side.isKvrocks() ? side.toString() : side + "-" + setup;
  }
}
