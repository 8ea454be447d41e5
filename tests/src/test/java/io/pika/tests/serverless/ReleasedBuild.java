package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

import io.pika.tests.bench.server.Builds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A built copy of an earlier release. A system property can name its directory; otherwise it is built from git. */
public record ReleasedBuild(Path root) {
  /** The last release without feature levels. */
  static ReleasedBuild classic() throws IOException, InterruptedException {
    return obtain("pika.released", "8e02b715");
  }

  /** Release 0.2.0, at feature level 2. */
  public static ReleasedBuild serverless() throws IOException, InterruptedException {
    return obtain("pika.released.serverless", "be67144a");
  }

  /** Release 0.3.0, at feature level 3. */
  public static ReleasedBuild safeguards() throws IOException, InterruptedException {
    return obtain("pika.released.safeguards", "963ec43a");
  }

  private static ReleasedBuild obtain(String property, String commit)
      throws IOException, InterruptedException {
    Builds builds = new Builds(Path.of("..").toRealPath());
    if (System.getProperty(property) == null) {
      assumeThatCode(() -> builds.commit(commit))
          .as("commit %s is in this checkout; a shallow clone needs git fetch --unshallow", commit)
          .doesNotThrowAnyException();
    }
    return new ReleasedBuild(builds.obtainJars(System.getProperty(property, commit)));
  }

  public Path jar(String module) {
    try (Stream<Path> files = Files.list(root.resolve("target/dist/lib"))) {
      List<Path> jars = files.filter(file -> file.toFile().getName().matches(module + "-\\d.*\\.jar"))
          .toList();
      assertThat(jars).as("the jar of %s in %s", module, root).hasSize(1);
      return jars.getFirst();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
