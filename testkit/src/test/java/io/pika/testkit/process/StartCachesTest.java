package io.pika.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartCachesTest {
  private final Path directory;
  private final Path jar;

  StartCachesTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    jar = Files.writeString(directory.resolve("a.jar"), "old");
    StartCaches.prepare(directory, jar.toString(), _ -> Files.createFile(directory.resolve("Main.aot")));
  }

  @Test
  void cacheIsKeptUntilTheContentsOfAJarChange() throws IOException {
    assertThat(argumentsFor(jar)).isNotEmpty();
    FileTime time = Files.getLastModifiedTime(jar);
    Files.setLastModifiedTime(Files.writeString(jar, "new"), time);
    assertThat(argumentsFor(jar)).isEmpty();
  }

  @Test
  void classesFromADirectoryGetNoCacheOfEarlierJars() {
    assertThat(argumentsFor(directory)).isEmpty();
  }

  /** A training run, if one is needed, writes nothing. */
  private List<String> argumentsFor(Path classPath) {
    return StartCaches.prepare(directory, classPath.toString(), _ -> {}).arguments("Main");
  }
}
