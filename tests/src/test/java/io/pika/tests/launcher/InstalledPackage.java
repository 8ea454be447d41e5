package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.tests.launcher.Launcher.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The output of {@code ./pika package}, with its caches made, then moved to a read-only path with spaces.
 *
 * @param archive the package itself
 * @param tools the users' whole PATH: a few standard programs and redis-cli, but no Java
 */
record InstalledPackage(Path archive, Path home, Path tools) {
  private static final String NOBODY = "65534";
  /** {@code pika train} gives up a run after 15 minutes. */
  private static final Duration TRAINING_TIMEOUT = Duration.ofMinutes(16);

  static InstalledPackage create(Path directory) throws Exception {
    assumeTrue(Files.notExists(Launcher.root().resolve("dashboard-web/target/without-console")),
        "the console was not built");
    Launcher checkout = Launcher.ofCheckout(directory,
        Map.of("PIKA_JAVA_HOME", System.getProperty("java.home")));
    assumeTrue(checkout.execute(List.of("redis-cli", "--version")).exitCode() == 0,
        "redis-cli is not installed");
    Path archive = Path.of(checkout.succeed("package").out().strip());
    assertThat(Files.size(archive)).as("bytes in the archive").isLessThan(200_000_000);
    Run unpack = checkout.execute(List.of("bash", "-ec",
        """
            mkdir -m 755 unpacked tools
            tar -xpzf "$0" -C unpacked
            unpacked/*/pika train
            mv unpacked 'my programs'
            chmod -R a-w 'my programs'
            chmod 755 .
            for tool in bash env dirname readlink nohup cksum wc cat head base64 tee redis-cli; do ln -s "$(command -v $tool)" tools/; done
            """,
        archive.toString()), TRAINING_TIMEOUT);
    assertThat(unpack.exitCode()).as(unpack.err()).isZero();
    String name = archive.getFileName().toString().replace(".tar.gz", "");
    return new InstalledPackage(archive, directory.resolve("my programs").resolve(name),
        directory.resolve("tools"));
  }

  /** Another copy, as it is before {@code pika train}. */
  InstalledPackage unpackInto(Path directory) throws Exception {
    Run unpack = Launcher.ofCheckout(directory, Map.of())
        .execute(List.of("bash", "-ec", "tar -xpzf \"$0\"; chmod 755 .", archive.toString()));
    assertThat(unpack.exitCode()).as(unpack.err()).isZero();
    return new InstalledPackage(archive, directory.resolve(home.getFileName()), tools);
  }

  /** A user other than root, working in a home directory in which {@code ./pika} links to the package. */
  Launcher user(Path userHome) throws IOException {
    List<String> prefix = new ArrayList<>();
    if (Files.getOwner(userHome).getName().equals("root")) {
      Files.setAttribute(userHome, "unix:uid", Integer.valueOf(NOBODY));
      prefix.addAll(List.of("setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups"));
    }
    prefix.addAll(List.of("env", "-i", "HOME=" + userHome, "PATH=" + tools));
    Path link = Files.createSymbolicLink(userHome.resolve("pika"), home.resolve("pika"));
    return new Launcher(userHome, userHome.resolve(".pika"), link, prefix);
  }
}
