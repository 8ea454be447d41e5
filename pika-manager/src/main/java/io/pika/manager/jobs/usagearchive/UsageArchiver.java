package io.pika.manager.jobs.usagearchive;

import io.pika.core.meta.MetadataException;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link UsageArchive} while the cluster is at feature level 3 and has a storage server. */
public final class UsageArchiver implements Workers.Work<String> {
  private static final Logger LOG = LoggerFactory.getLogger(UsageArchiver.class);
  /** Late batches gather for so long before they cost an object. */
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  private final Function<Term, UsageArchive> archives;
  private volatile int expiredBeforeDay;
  private volatile boolean failing;

  public UsageArchiver(Function<Term, UsageArchive> archives) {
    this.archives = archives;
  }

  @Override
  public Set<String> due(Term term) {
    return term.state().config().featureLevel() >= FeatureLevel.SAFEGUARDS
        && term.state().nodes().stream().anyMatch(node -> node.has(NodeRole.STORAGE))
            ? Set.of("usage")
            : Set.of();
  }

  @Override
  public void attempt(Term term, String item) throws InterruptedException {
    if (term.serverless().anyStorageServer().isPresent() && run(term)) {
      Thread.sleep(INTERVAL);
    }
  }

  private boolean run(Term term) {
    UsageArchive archive = archives.apply(term);
    try {
      boolean done = archive.move(term.metering());
      int firstDay = term.metering().firstRetainedDay();
      if (firstDay != expiredBeforeDay) {
        archive.expire(firstDay);
        expiredBeforeDay = firstDay;
      }
      failing = false;
      return done;
    } catch (MetadataException unavailable) {
      LOG.debug("cannot read usage yet: {}", unavailable.getMessage());
    } catch (IOException trouble) {
      if (!failing) {
        LOG.warn("cannot archive usage in the object store; retrying: {}", trouble.getMessage());
      }
      failing = true;
    }
    return false;
  }
}
