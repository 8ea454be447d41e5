package io.pika.manager.control.provision;

import java.util.List;

/** Supplies compute processes, which then register like any other node. Called by the leading manager; thread-safe and non-blocking. */
public interface Provisioner extends AutoCloseable {
  /**
   * The processes of one software revision.
   *
   * @param revision the value of their {@code revision} setting; empty for the base revision
   * @param artifact their container image; empty for the configured one
   */
  record Pool(String revision, String artifact, int processes) {}

  /**
   * Keeps at least the given processes running, idle and assigned ones together. A lower number stops none of them: it only means that
   * processes that exit are not restarted. A manager that loses its leadership passes no pools.
   */
  void scaleTo(List<Pool> pools);

  /**
   * Kills an unresponsive process. Does nothing if it has exited or was not started by this provisioner.
   *
   * @param startedAtMs the start time that the node registered with; a later process of the same name is left alone
   */
  void replace(String name, long startedAtMs);

  /** Why processes fail to start; empty if they do not. */
  String error();

  /** Stops provisioning. The processes keep running, because active tables serve without a manager. */
  @Override
  void close();

  /** For clusters whose compute processes are started by the operator or a service manager. */
  record None() implements Provisioner {
    @Override
    public void scaleTo(List<Pool> pools) {
      // The operator decides how many there are.
    }

    @Override
    public void replace(String name, long startedAtMs) {
      // A removed node exits by itself when it reaches the manager again.
    }

    @Override
    public String error() {
      return "";
    }

    @Override
    public void close() {
      // Holds no resources.
    }
  }
}
