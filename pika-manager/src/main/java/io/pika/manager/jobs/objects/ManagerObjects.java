package io.pika.manager.jobs.objects;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Immutable objects under slash-separated names. Thread-safe. Calls block, have deadlines, and throw an IOException with a message for
 * operators. A failed put or delete may still take effect.
 */
public interface ManagerObjects {
  /** The largest content of one object. */
  int MAX_BYTES = 2 << 20;
  int MAX_PAGE = 1000;

  /** Returns false if the name exists. An earlier attempt may have created it. */
  boolean put(String name, byte[] content) throws IOException;

  Optional<byte[]> get(String name) throws IOException;

  /**
   * One page of whole names, ascending. It is shorter than the limit only at the end.
   *
   * @param prefix ends in a slash
   * @param after only greater names are listed; empty for the first page
   */
  List<String> list(String prefix, String after, int limit) throws IOException;

  /** Succeeds also if there is no such object. */
  void delete(String name) throws IOException;
}
