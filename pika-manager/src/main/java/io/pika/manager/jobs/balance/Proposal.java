package io.pika.manager.jobs.balance;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.RangeChange;
import io.pika.core.text.KeyText;
import io.pika.manager.state.job.Move;
import java.util.List;

/** Something that would spread a table better. The reason goes to the timeline, so it names no key. */
sealed interface Proposal {
  String reason();

  /** Equal for proposals of different rounds that answer the same condition. */
  String subject();

  record Split(int slot, String reason) implements Proposal {
    @Override
    public String subject() {
      return "split " + slot;
    }
  }

  record Merge(Bytes boundary, RangeChange.Merge merge, String reason) implements Proposal {
    @Override
    public String subject() {
      return "merge " + KeyText.format(boundary);
    }
  }

  record Relocate(List<Move> moves, String reason) implements Proposal {
    @Override
    public String subject() {
      return "move";
    }
  }
}
