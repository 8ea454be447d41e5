package io.pika.node.wal.state;

/**
 * A raft member's identity. It lives exactly as long as the member's log and vote: a node that starts over with an empty log takes a new
 * incarnation, so it cannot vote in place of its former self.
 *
 * @param incarnation 0 for a founder; otherwise random and positive
 */
public record MemberId(int node, long incarnation) {
  public static MemberId founder(int node) {
    return new MemberId(node, 0);
  }

  public static MemberId parse(String text) {
    int dash = text.indexOf('-');
    return new MemberId(Integer.parseInt(text, 0, dash, 10), Long.parseLong(text.substring(dash + 1), 16));
  }

  public boolean isFounder() { return incarnation == 0; }

  @Override
  public String toString() {
    return node + "-" + Long.toHexString(incarnation);
  }
}
