package io.pika.tests.serverless;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Child processes that use all the CPU they get. Each has its own session: where Linux schedules by session, the test's whole cluster then
 * gets no more than one loop does. A loop also ends when this JVM is killed.
 */
final class BusyLoops implements AutoCloseable {
  private final List<Process> loops = new ArrayList<>();

  BusyLoops(int count) throws IOException {
    String loop = "while kill -0 " + ProcessHandle.current().pid() + " 2>/dev/null; do :; done";
    try {
      for (int i = 0; i < count; i++) {
        loops.add(new ProcessBuilder("setsid", "sh", "-c", loop).start());
      }
    } catch (IOException failure) {
      close();
      throw failure;
    }
  }

  long running() {
    return loops.stream().filter(Process::isAlive).count();
  }

  @Override
  public void close() {
    loops.forEach(Process::destroyForcibly);
    loops.forEach(loop -> loop.onExit().join());
  }
}
