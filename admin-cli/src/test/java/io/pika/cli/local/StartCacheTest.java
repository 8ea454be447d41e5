package io.pika.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartCacheTest {
  private static final Member NODE = StartCache.TRAINED_NODE;

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path dist;

  private StartCache reading() {
    return new StartCache(dist, StartCache.Use.READ);
  }

  private StartCache making() {
    return new StartCache(dist, StartCache.Use.MAKE);
  }

  @Test
  void withoutCachesAStartAsksForNone() {
    assertThat(reading().arguments(NODE)).isEmpty();
    assertThat(reading().environment(NODE)).isEmpty();
  }

  @Test
  void eachProgramReadsItsOwnCache() throws Exception {
    Path node = write("aot/pika-node.aot");
    assertThat(reading().arguments(NODE)).containsExactly("-XX:AOTCache=" + node);
    assertThat(reading().arguments(new Member.Node(2))).containsExactly("-XX:AOTCache=" + node);
    assertThat(reading().arguments(new Member.Manager())).isEmpty();
  }

  @Test
  void storageAndComputeNodesHaveTheirOwnCaches() throws Exception {
    Path node = write("aot/pika-node.aot");
    Path storage = write("aot/pika-storage.aot");
    Path compute = write("aot/pika-compute.aot");
    assertThat(reading().arguments(new Member.Gateway())).containsExactly("-XX:AOTCache=" + node);
    assertThat(reading().arguments(new Member.StorageNode(2))).containsExactly("-XX:AOTCache=" + storage);
    assertThat(reading().arguments(Member.Compute.ANY)).containsExactly("-XX:AOTCache=" + compute);
    assertThat(making().arguments(Member.Compute.ANY)).isEmpty();
  }

  @Test
  void joinedJarIsTakenIfThereIsOne() throws Exception {
    Path own = write("lib/own.jar");
    assertThat(reading().jar(NODE, own)).isEqualTo(own);
    Path joined = write("aot/pika-node.jar");
    assertThat(reading().jar(NODE, own)).isEqualTo(joined);
    assertThat(making().jar(NODE, own)).isEqualTo(joined);
    assertThat(reading().jar(new Member.Manager(), own)).isEqualTo(own);
  }

  @Test
  void cachesThatTheLauncherHasNotCheckedAreIgnored() throws Exception {
    Path own = write("lib/pika-node-1.jar");
    for (String name : List.of("aot/pika-node.jar", "aot/pika-node.aot", "etc/jvm/pika-node.options",
        "native/" + System.mapLibraryName("rocksdbjni"))) {
      write(name);
    }
    Programs unchecked = new Programs(dist, Path.of("java"), "",
        StartCache.of(Map.of(StartCache.VARIABLE, "")));
    assertThat(unchecked.foreground(NODE, 1L << 30, Map.of())).contains(own.toString())
        .noneMatch(argument -> argument.matches(".*(AOTCache|library.path|ROCKSDB).*"));
    assertThat(StartCache.of(Map.of(StartCache.VARIABLE, dist.toString()))).isEqualTo(reading());
  }

  @Test
  void trainingWritesNoCacheWhereAStartCouldReadIt() {
    Path output = dist.resolve("training");
    assertThat(new StartCache(dist, StartCache.Use.MAKE, output).arguments(NODE))
        .containsExactly("-XX:AOTCacheOutput=" + output.resolve("aot/pika-node.aot"));
  }

  @Test
  void oneNodeAndTheManagerMakeCaches() {
    assertThat(making().arguments(NODE))
        .containsExactly("-XX:AOTCacheOutput=" + dist.resolve("aot/pika-node.aot"));
    assertThat(making().arguments(new Member.Manager()))
        .containsExactly("-XX:AOTCacheOutput=" + dist.resolve("aot/pika-manager.aot"));
    assertThat(making().arguments(new Member.Node(2))).isEmpty();
    assertThat(making().environment(NODE)).containsKey("ROCKSDB_SHAREDLIB_DIR");
    assertThat(making().environment(new Member.Node(2))).isEmpty();
  }

  @Test
  void unpackedLibraryIsKeptUnderTheNameThatIsLookedForFirst() throws Exception {
    write("native/librocksdbjni-some-machine");
    making().keepLibrary();
    Files.delete(dist.resolve("native/librocksdbjni-some-machine"));
    assertThat(dist.resolve("native").resolve(System.mapLibraryName("rocksdbjni"))).hasContent("x");
    assertThat(reading().arguments(NODE))
        .isEqualTo(List.of("-Djava.library.path=" + dist.resolve("native")));
    assertThat(reading().environment(NODE)).isEqualTo(Map.of("ROCKSDB_MUSL_LIBC", "false"));
  }

  private Path write(String name) throws Exception {
    Path file = dist.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, "x");
  }
}
