package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Interprets a pod's metadata and status. */
final class PodStates {
  /** Stopped, released by the manager, and SIGTERM. */
  private static final Set<Integer> NORMAL_EXIT_CODES = Set.of(0, 7, 143);
  private static final Set<String> NORMAL_WAITS = Set.of("", "ContainerCreating", "PodInitializing");
  private static final int MAX_CAUSE_CHARS = 300;

  private PodStates() {}

  static String name(Pod pod) {
    return pod.getMetadata().getName();
  }

  static String revision(Pod pod) {
    return pod.getMetadata().getAnnotations().getOrDefault(ComputePods.REVISION, "");
  }

  static boolean isPending(Pod pod) {
    return "Pending".equals(pod.getStatus().getPhase());
  }

  /** An injected sidecar can keep the pod running after the node's container has exited. */
  static boolean hasEnded(Pod pod) {
    String phase = pod.getStatus().getPhase();
    return "Succeeded".equals(phase) || "Failed".equals(phase) || container(pod).getTerminated() != null;
  }

  /** Why the pod cannot start, or why it failed. */
  static Optional<String> problem(Pod pod) {
    ContainerState state = container(pod);
    ContainerStateTerminated exit = state.getTerminated();
    if (exit != null) {
      return NORMAL_EXIT_CODES.contains(exit.getExitCode())
          ? Optional.empty()
          : Optional.of(describe(pod, "exited with code " + exit.getExitCode(),
              exit.getMessage() == null ? exit.getReason() : exit.getMessage()));
    }
    if ("Failed".equals(pod.getStatus().getPhase())) {
      return Optional.of(describe(pod, "failed", pod.getStatus().getMessage()));
    }
    if (state.getWaiting() != null
        && !NORMAL_WAITS.contains(Objects.toString(state.getWaiting().getReason(), ""))) {
      return Optional
          .of(describe(pod, "is in " + state.getWaiting().getReason(), state.getWaiting().getMessage()));
    }
    return pod.getStatus().getConditions().stream()
        .filter(condition -> "Unschedulable".equals(condition.getReason()))
        .findFirst().map(condition -> describe(pod, "cannot be scheduled", condition.getMessage()));
  }

  private static ContainerState container(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .filter(status -> status.getName().equals("compute"))
        .findFirst().map(ContainerStatus::getState).orElseGet(ContainerState::new);
  }

  /** A termination message is the end of the log; its last line outside a stack trace names the cause. */
  private static String describe(Pod pod, String what, @Nullable String message) {
    String cause = Objects.toString(message, "").lines()
        .filter(line -> !line.isBlank() && !line.startsWith("\t"))
        .reduce("no message", (_, later) -> later).replaceAll("\\p{C}", "?");
    return "pod " + name(pod) + " " + what + ": "
        + cause.substring(0, Math.min(cause.length(), MAX_CAUSE_CHARS));
  }
}
