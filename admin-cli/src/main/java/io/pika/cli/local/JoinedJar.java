package io.pika.cli.local;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipFile;

/**
 * A program and its libraries as one jar, in which the JVM finds what it would find on their class path. It opens each jar before the first
 * line of a program that has an AOT cache: with sixty of them that is a tenth of a node's start.
 */
final class JoinedJar {
  /** One that is larger is mostly native code for other machines, and stays where it is. */
  static final long MOST_BYTES = 16 << 20;
  private static final String SERVICES = "META-INF/services/";

  private final JarOutputStream out;
  private final Set<String> names = new HashSet<>(Set.of(JarFile.MANIFEST_NAME, "module-info.class"));
  private final Map<String, ByteArrayOutputStream> services = new TreeMap<>();

  private JoinedJar(JarOutputStream out) {
    this.out = out;
  }

  /**
   * Holds for the JDK that runs this: of classes for several, those for it are taken.
   *
   * @param program its manifest names its libraries, which lie beside it
   * @param joined is there as a whole afterwards, or as it was
   */
  static void write(Path program, Path joined) throws IOException {
    Manifest manifest;
    try (JarFile jar = new JarFile(program.toFile())) {
      manifest = new Manifest(Objects.requireNonNull(jar.getManifest()));
    }
    List<Path> inside = new ArrayList<>(List.of(program));
    List<Path> outside = new ArrayList<>();
    for (String name : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH).split(" ", -1)) {
      Path library = program.resolveSibling(name);
      (Files.size(library) > MOST_BYTES ? outside : inside).add(library);
    }
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, outside.stream()
        .map(library -> joined.resolveSibling("").relativize(library).toString())
        .collect(Collectors.joining(" ")));
    Path part = joined.resolveSibling(joined.getFileName() + ".part");
    try (JarOutputStream out = new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(part)),
        manifest)) {
      out.setLevel(Deflater.BEST_SPEED);
      new JoinedJar(out).addAll(inside);
    }
    Files.move(part, joined, StandardCopyOption.ATOMIC_MOVE);
  }

  private void addAll(List<Path> jars) throws IOException {
    for (Path path : jars) {
      try (JarFile jar = new JarFile(path.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
        for (JarEntry entry : jar.versionedStream().filter(each -> !each.isDirectory()).toList()) {
          try (InputStream content = jar.getInputStream(entry)) {
            add(entry.getName(), content);
          }
        }
      }
    }
    for (Map.Entry<String, ByteArrayOutputStream> service : services.entrySet()) {
      out.putNextEntry(new JarEntry(service.getKey()));
      service.getValue().writeTo(out);
    }
  }

  /** Of one name the first counts, as on a class path; but all providers of a service do. */
  private void add(String name, InputStream content) throws IOException {
    if (name.startsWith(SERVICES)) {
      ByteArrayOutputStream providers = services.computeIfAbsent(name, _ -> new ByteArrayOutputStream());
      content.transferTo(providers);
      providers.write('\n');
    } else if (names.add(name)) {
      out.putNextEntry(new JarEntry(name));
      content.transferTo(out);
    }
  }
}
