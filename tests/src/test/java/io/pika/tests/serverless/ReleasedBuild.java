package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

import io.pika.tests.bench.server.Builds;
import java.io.IOException;
import java.nio.file.Path;

/** A built copy of an earlier release. A system property can name its directory; otherwise it is built from git. */
public record ReleasedBuild(Path root) {
  /** The last release without feature levels. */
  static ReleasedBuild classic() throws IOException, InterruptedException {
    return obtain("pika.released", "8e02b715");
  }

  /** The last release with serverless tables. */
  public static ReleasedBuild serverless() throws IOException, InterruptedException {
    return obtain("pika.released.serverless", "be67144a");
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
    Path jar = root.resolve("target/dist/lib/" + module + "-0.1.0-SNAPSHOT.jar");
    assertThat(jar).as("a jar of the released build").exists();
    return jar;
  }
}
