package io.pika.testkit.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/** A certificate for 127.0.0.1 that vouches for itself, with its key, made by the JDK's keytool. */
public record TestCertificate(String certificate, String key) {
  private static final String PASSWORD = "of-the-test";

  /** @param name of whom it is, to tell one from another */
  public static TestCertificate of(String name, Path directory) throws IOException, InterruptedException {
    return of(name, directory, "ip:127.0.0.1,dns:localhost");
  }

  /** Takes the subject alternative names in keytool's form. */
  public static TestCertificate of(String name, Path directory, String names)
      throws IOException, InterruptedException {
    Path store = directory.resolve(name + ".p12");
    Process keytool = new ProcessBuilder(
        Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
        "-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", "it", "-keyalg", "EC", "-groupname",
        "secp256r1", "-dname", "CN=" + name,
        "-ext", "san=" + names, "-validity", "30", "-storetype", "PKCS12", "-keystore",
        store.toString(), "-storepass", PASSWORD).redirectErrorStream(true).start();
    String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!keytool.waitFor(1, TimeUnit.MINUTES) || keytool.exitValue() != 0) {
      throw new IOException("keytool: " + said);
    }
    try (InputStream in = Files.newInputStream(store)) {
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(in, PASSWORD.toCharArray());
      return new TestCertificate(pem("CERTIFICATE", keys.getCertificate("it").getEncoded()),
          pem("PRIVATE KEY", keys.getKey("it", PASSWORD.toCharArray()).getEncoded()));
    } catch (GeneralSecurityException odd) {
      throw new IOException("what keytool wrote cannot be read", odd);
    }
  }

  /** Writes {@code name.pem} and {@code name.key}; returns the first. */
  public Path save(Path directory, String name) throws IOException {
    Files.writeString(directory.resolve(name + ".key"), key);
    return Files.writeString(directory.resolve(name + ".pem"), certificate);
  }

  private static String pem(String kind, byte[] content) {
    return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
        + kind
        + "-----\n";
  }
}
