package io.pika.core.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A process that was started here, as its file under {@code run/} names it. A process id alone is not enough: the
 * system gives it to somebody else after the process is gone, so the instant of the start is kept with it.
 *
 * @param startedAtMs as the system says it, milliseconds since 1970
 * @param start on Linux, the boot id and the clock tick of the start. It is exact, and does not move when the clock is set
 */
public record LocalProcess(long pid, long startedAtMs, @Nullable String start) {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  /** The system reckons the start from the time since boot, which is not exact to the millisecond. */
  private static final Duration SAME_START = Duration.ofSeconds(2);

  /** Positions in {@code /proc/PID/stat}, counted from the field after the program's name. */
  private static final int STATE = 0;
  private static final int THREADS = 17;
  private static final int START_TICK = 19;

  public LocalProcess(long pid, long startedAtMs) {
    this(pid, startedAtMs, null);
  }

  public static LocalProcess of(ProcessHandle handle) {
    return new LocalProcess(handle.pid(), handle.info().startInstant().map(Instant::toEpochMilli).orElse(0L),
        exactStart(handle).orElse(null));
  }

  /**
   * Unlike {@link ProcessHandle#isAlive}, false for a zombie: a process that has exited, but whose parent has not collected it. A killed
   * process runs until its last thread has ended, because it holds its ports and locks that long.
   */
  public static boolean isRunning(ProcessHandle handle) {
    return handle.isAlive() && stat(handle)
        .map(fields -> !fields.get(STATE).matches("[ZX]") || Integer.parseInt(fields.get(THREADS)) > 1)
        .orElseGet(handle::isAlive);
  }

  private static Optional<List<String>> stat(ProcessHandle handle) {
    return readProc(handle.pid() + "/stat")
        .map(line -> List.of(line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1)))
        .filter(fields -> fields.size() > START_TICK);
  }

  private static Optional<String> exactStart(ProcessHandle handle) {
    return readProc("sys/kernel/random/boot_id")
        .flatMap(boot -> stat(handle).map(fields -> boot.strip() + ":" + fields.get(START_TICK)));
  }

  private static Optional<String> readProc(String name) {
    try {
      return Optional.of(Files.readString(Path.of("/proc", name), StandardCharsets.ISO_8859_1));
    } catch (IOException goneOrNotLinux) {
      return Optional.empty();
    }
  }

  public void write(Path file) throws IOException {
    LocalFiles.replace(file, JSON.writeValueAsString(this) + "\n");
  }

  /** What the file names, if it still runs and is the same process. */
  public static Optional<ProcessHandle> running(Path file) throws IOException {
    try {
      String text = Files.readString(file);
      // The file is not synced, so a power failure can leave it empty or full of zeros.
      return text.chars().allMatch(each -> each == 0)
          ? Optional.empty()
          : JSON.readValue(text, LocalProcess.class).handle();
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (JacksonException damaged) {
      throw new IOException(file + " is damaged; delete it if no process of this cluster is running",
          damaged);
    }
  }

  private Optional<ProcessHandle> handle() {
    return ProcessHandle.of(pid).filter(LocalProcess::isRunning).filter(this::isOurs);
  }

  private boolean isOurs(ProcessHandle handle) {
    Optional<String> exact = start == null ? Optional.empty() : exactStart(handle);
    if (exact.isPresent()) {
      return exact.get().equals(start);
    }
    Optional<Instant> instant = handle.info().startInstant();
    return instant.isPresent()
        && Math.abs(instant.get().toEpochMilli() - startedAtMs) <= SAME_START.toMillis();
  }
}
