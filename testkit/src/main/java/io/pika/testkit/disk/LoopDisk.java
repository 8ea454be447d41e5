package io.pika.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** An ext4 file system in an image file. Unsynced data is only in the page cache, so a copy of the image lacks it. Needs root. */
public final class LoopDisk implements AutoCloseable {
  private final Path directory;

  private LoopDisk(Path directory) {
    this.directory = directory;
  }

  /** Skips the test if this machine cannot mount one. */
  public static LoopDisk create(Path directory) throws IOException {
    LoopDisk disk = new LoopDisk(directory);
    Optional<String> error = disk
        .run("mkdir disk; truncate -s 4G image; mkfs.ext4 -q -J size=16 image; mount -o loop image disk");
    assumeTrue(error.isEmpty(), "mounting a loop device needs root and mkfs.ext4: " + error.orElse(""));
    return disk;
  }

  public Path root() {
    return directory.resolve("disk");
  }

  /** Discards all writes that have not reached the device. No process may have a file open. */
  public void losePower() throws IOException {
    // Repeats the copy if background writeback has changed the image meanwhile.
    assertThat(
        run("""
            until before=$(stat -c %y image); cp --sparse=always image synced; [ "$before" = "$(stat -c %y image)" ]; do :; done
            umount disk; mv synced image; mount -o loop image disk"""))
        .isEmpty();
  }

  /** Closing it ends the fault. */
  public interface Fault extends AutoCloseable {
    @Override
    void close() throws IOException;
  }

  /** Blocks every write to this file system in the kernel. The stall also ends with this JVM, since a blocked process cannot be killed. */
  public Fault stall() throws IOException {
    // Without the mount, fsfreeze would freeze the file system that the directory is on.
    Process shell = new ProcessBuilder("setsid", "sh", "-ec",
        "mountpoint -q disk; fsfreeze -f disk; echo frozen; read -r line || true; fsfreeze -u disk")
        .directory(directory.toFile()).redirectErrorStream(true).start();
    assertThat(shell.inputReader().readLine()).isEqualTo("frozen");
    return endOfInput(shell);
  }

  /** Takes all free space, and keeps taking what is freed. */
  public Fault fill() throws IOException {
    assertThat(run("mountpoint -q disk")).isEmpty();
    Process shell = new ProcessBuilder("bash", "-c", """
        fallocate -l 4G disk/ballast
        cat /dev/zero >> disk/ballast; echo full
        while read -r -t 0.2; [ $? -gt 128 ]; do cat /dev/zero >> disk/ballast; done
        rm disk/ballast; sync -f disk""").directory(directory.toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD).start();
    assertThat(shell.inputReader().readLine()).isEqualTo("full");
    return endOfInput(shell);
  }

  /** Leaves about this much free space. */
  public Fault fillUpTo(long freeBytes) throws IOException {
    assertThat(run("mountpoint -q disk; fallocate -l " + (root().toFile().getUsableSpace() - freeBytes)
        + " disk/ballast")).isEmpty();
    return () -> assertThat(run("rm disk/ballast")).isEmpty();
  }

  /** Leaves an empty mount point. No process may have a file open. */
  public Fault unmount() throws IOException {
    assertThat(run("umount disk; find disk -mindepth 1 -delete")).isEmpty();
    return () -> assertThat(run("mount -o loop image disk")).isEmpty();
  }

  private static Fault endOfInput(Process shell) {
    return () -> {
      shell.getOutputStream().close();
      assertThat(shell.onExit().join().exitValue()).as("exit code of the fault's script").isZero();
    };
  }

  /** Returns the output if the script fails. */
  private Optional<String> run(String script) throws IOException {
    Process shell = new ProcessBuilder("timeout", "120", "sh", "-ec", script).directory(directory.toFile())
        .redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return shell.onExit().join().exitValue() == 0 ? Optional.empty() : Optional.of(output);
  }

  @Override
  public void close() throws IOException {
    assertThat(run("umount disk")).isEmpty();
  }
}
