package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.tests.bench.server.Builds;
import java.io.IOException;
import java.nio.file.Path;

/** A built copy of the last release without feature levels. {@code -Dpika.released=DIR} names one; otherwise it is built from git. */
record ReleasedBuild(Path root) {
  private static final String COMMIT = "8e02b715";

  static ReleasedBuild obtain() throws IOException, InterruptedException {
    return new ReleasedBuild(
        new Builds(Path.of("..").toRealPath()).obtain(System.getProperty("pika.released", COMMIT)));
  }

  Path jar(String module) {
    Path jar = root.resolve("target/dist/lib/" + module + "-0.1.0-SNAPSHOT.jar");
    assertThat(jar).as("the build of commit " + COMMIT).exists();
    return jar;
  }
}
