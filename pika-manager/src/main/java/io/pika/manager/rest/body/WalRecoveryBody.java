package io.pika.manager.rest.body;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code /wal-groups/{group}/recovery}.
 *
 * @param reason why the group cannot be recovered; empty if it can
 * @param missingAfter writes acknowledged after this time may be missing; null if any that are not uploaded may be
 * @param tables the names of those that may miss writes
 */
public record WalRecoveryBody(int group, boolean canRecover, String reason, String hint, List<Member> members,
    @Nullable Integer survivor, @Nullable String missingAfter, List<String> tables) {
  /** A node, and whether its log is present, empty, removed or unknown. */
  public record Member(int node, String log) {}
}
