package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** An ext4 file system in an image file. What has not been synced is only in the page cache, so a copy of the image lacks it. Needs root. */
final class LoopDisk implements AutoCloseable {
  private final Path directory;

  private LoopDisk(Path directory) {
    this.directory = directory;
  }

  /** Skips the test if this machine cannot mount one. */
  static LoopDisk create(Path directory) throws IOException, InterruptedException {
    LoopDisk disk = new LoopDisk(directory);
    assumeTrue(
        disk.run("mkdir disk; truncate -s 4G image; mkfs.ext4 -q -J size=16 image; mount -o loop image disk"),
        "mounting a loop device needs root and mkfs.ext4");
    return disk;
  }

  Path root() {
    return directory.resolve("disk");
  }

  /** Discards all writes that have not reached the device. No process may have a file open. */
  void losePower() throws IOException, InterruptedException {
    // Repeats the copy if background writeback has changed the image meanwhile.
    assertThat(
        run("""
            until before=$(stat -c %y image); cp --sparse=always image synced; [ "$before" = "$(stat -c %y image)" ]; do :; done
            umount disk; mv synced image; mount -o loop image disk"""))
        .isTrue();
  }

  private boolean run(String script) throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("timeout", "120", "sh", "-ec", script).directory(directory.toFile())
        .redirectErrorStream(true).start();
    shell.getInputStream().transferTo(System.out);
    return shell.waitFor() == 0;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    assertThat(run("umount disk")).isTrue();
  }
}
