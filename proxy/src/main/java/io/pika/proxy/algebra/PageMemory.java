package io.pika.proxy.algebra;

import io.pika.proxy.protocol.RefusalException;
import java.util.List;

/** What the pages of all operands of one command take. One thread. */
public final class PageMemory {
  private static final long MAX_BYTES = 64L << 20;
  private static final int MEMBER_BYTES = 64;
  private static final RefusalException TOO_MUCH = new RefusalException(
      "ERR reading the keys of this command would need more than " + MAX_BYTES
          + " bytes of memory; use fewer keys");

  private long bytes;

  /**
   * Counts an operand's next page instead of its last one.
   *
   * @param before what this has returned for that one; 0: there was none
   * @throws RefusalException they are too much together
   */
  public long replace(long before, List<Member> page) {
    long now = 0;
    for (Member member : page) {
      now += MEMBER_BYTES + member.bytes().length;
    }
    bytes += now - before;
    if (bytes > MAX_BYTES) {
      throw TOO_MUCH;
    }
    return now;
  }
}
