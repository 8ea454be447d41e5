package io.pika.manager.jobs.scaling;

import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.request.Request;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the autoscaler while any compute node has left the pool. */
public record ScalingLoop(Duration window) implements Workers.Work<String> {
  private static final Logger LOG = LoggerFactory.getLogger(ScalingLoop.class);

  @Override
  public Set<String> due(Term term) {
    return term.state().assignedNodes().isEmpty() ? Set.of() : Set.of("tables");
  }

  @Override
  public void attempt(Term term, String item) throws InterruptedException {
    ScalingRounds rounds = new ScalingRounds(term, window);
    while (true) {
      for (Request request : rounds.next(term.reports().termAge().toMillis())) {
        LOG.info("autoscaler: {}", request);
        // A request that fails is decided again in a later round.
        var _ = term.submit(request);
      }
      Thread.sleep(ScalingRounds.INTERVAL);
    }
  }
}
