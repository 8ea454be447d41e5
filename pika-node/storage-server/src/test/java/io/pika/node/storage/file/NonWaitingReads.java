package io.pika.node.storage.file;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Skips a test on a file system without {@code RWF_NOWAIT}, where every read that must not wait is refused. */
public final class NonWaitingReads {
  private NonWaitingReads() {}

  public static void assumeSupported(Path directory) throws IOException {
    assumeTrue(NativeFile.SUPPORTED, "there is no preadv2");
    if (Files.getFileStore(directory).type().equals("tmpfs")) {
      return;
    }
    NativeFile file = NativeFile.open(Files.write(directory.resolve("probe"), new byte[1]));
    if (file == null) {
      throw new IOException("cannot open a file in " + directory);
    }
    try {
      assumeTrue(file.read(0, 1, false) != null, "the file system does not support RWF_NOWAIT");
    } finally {
      file.release();
    }
  }
}
