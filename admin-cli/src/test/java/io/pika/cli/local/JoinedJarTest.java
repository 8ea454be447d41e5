package io.pika.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinedJarTest {
  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path dist;

  private Path jar(String name, String manifest, Map<String, String> entries) throws IOException {
    Path path = Files.createDirectories(dist.resolve("lib")).resolve(name);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(path))) {
      out.setLevel(Deflater.NO_COMPRESSION);
      out.putNextEntry(new ZipEntry(JarFile.MANIFEST_NAME));
      out.write(("Manifest-Version: 1.0\n" + manifest + "\n").getBytes(StandardCharsets.UTF_8));
      for (Map.Entry<String, String> entry : entries.entrySet()) {
        out.putNextEntry(new ZipEntry(entry.getKey()));
        out.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
    return path;
  }

  private Path join(Path program) throws IOException {
    Path joined = Files.createDirectories(dist.resolve("aot")).resolve("joined.jar");
    JoinedJar.write(program, joined);
    return joined;
  }

  private static String read(Path jar, String name) throws IOException {
    try (URLClassLoader loader = new URLClassLoader(new URL[]{jar.toUri().toURL()}, null);
        InputStream in = loader.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void hasWhatTheClassPathHas() throws IOException {
    jar("a.jar", "", Map.of("both", "of a", "twice", "of a"));
    jar("b.jar", "Multi-Release: true\n", Map.of("twice", "of b", "versioned", "old",
        "META-INF/versions/21/versioned", "new", "META-INF/versions/999/versioned", "too new"));
    Path program = jar("program.jar", "Class-Path: a.jar b.jar\n", Map.of("both", "of the program"));

    Path joined = join(program);

    for (String name : new String[]{"both", "twice", "versioned"}) {
      assertThat(read(joined, name)).isEqualTo(read(program, name));
    }
    assertThat(read(joined, "versioned")).isEqualTo("new");
  }

  @Test
  void aServiceKeepsAllItsProviders() throws IOException {
    jar("a.jar", "", Map.of("META-INF/services/x.Service", "a.Provider"));
    Path joined = join(
        jar("program.jar", "Class-Path: a.jar\n", Map.of("META-INF/services/x.Service", "own.Provider")));

    assertThat(read(joined, "META-INF/services/x.Service").lines()).containsExactly("own.Provider",
        "a.Provider");
  }

  @Test
  void aLargeLibraryIsFoundWhereItIs() throws IOException {
    jar("large.jar", "", Map.of("name", "large", "native", "x".repeat((int) JoinedJar.MOST_BYTES)));
    Path joined = join(jar("program.jar", "Class-Path: large.jar\n", Map.of()));

    assertThat(Files.size(joined)).isLessThan(1_000);
    assertThat(read(joined, "name")).isEqualTo("large");
  }

  @Test
  void whatFailsLeavesNoJar() throws IOException {
    Path program = jar("program.jar", "Class-Path: gone.jar\n", Map.of());

    assertThatThrownBy(() -> join(program)).isInstanceOf(NoSuchFileException.class);
    assertThat(dist.resolve("aot/joined.jar")).doesNotExist();
  }
}
