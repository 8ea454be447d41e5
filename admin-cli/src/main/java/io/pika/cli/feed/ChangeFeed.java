package io.pika.cli.feed;

import io.pika.proxy.rdb.RdbType.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Reports the names of one server's changed keys. It may report a key that has not changed. For one thread at a time. */
public interface ChangeFeed extends Closeable {
  /** Takes what a feed reports. */
  interface Listener {
    void changed(byte[] key);

    /** Any key may have changed before now. */
    void gap(String reason);

    /** Any key may change unreported from now on. */
    void unreliable(String reason);
  }

  /** The method, for the user. */
  String method();

  /** What the method cannot promise, for the user. */
  List<String> limits();

  /** Starts to listen. After a {@link #disconnect}, it continues where it was, or reports a gap. */
  void connect(Listener listener) throws IOException;

  /** Reports every change that the server acknowledged before this call. */
  void poll(Listener listener) throws IOException;

  void disconnect();

  /** Whether some writes to keys of this type are never reported. */
  default boolean misses(Kind kind) {
    return false;
  }

  /** What a restarted process needs to know; empty if nothing. Thread-safe. */
  default String checkpoint() {
    return "";
  }

  /** Disconnects, and undoes any change to the server's configuration. */
  @Override
  default void close() throws IOException {
    disconnect();
  }
}
