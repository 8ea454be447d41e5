package io.pika.testkit.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** An authority and a certificate of it for processes on loopback, as PEM files, made by the JDK's keytool. */
public final class TestCertificates {
  private static final String PASSWORD = "changeit";

  private final Path directory;

  private TestCertificates(Path directory) {
    this.directory = directory;
  }

  /** @param name of the authority, part of the file names */
  public static TestCertificates make(Path directory, String name) throws IOException {
    Path own = Files.createDirectories(directory.resolve(name));
    Path store = own.resolve("keys.p12");
    keytool(store, "-alias", "ca", "-dname", "CN=" + name, "-ext", "bc:c=ca:true");
    keytool(store, "-alias", "process", "-dname", "CN=process", "-signer", "ca", "-ext",
        "san=ip:127.0.0.1,dns:localhost", "-ext", "eku=serverAuth,clientAuth");
    try (InputStream in = Files.newInputStream(store)) {
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(in, PASSWORD.toCharArray());
      pem(own.resolve("ca.pem"), "CERTIFICATE", keys.getCertificate("ca").getEncoded());
      pem(own.resolve("process.pem"), "CERTIFICATE", keys.getCertificate("process").getEncoded());
      pem(own.resolve("process.key"), "PRIVATE KEY",
          keys.getKey("process", PASSWORD.toCharArray()).getEncoded());
      return new TestCertificates(own);
    } catch (GeneralSecurityException impossible) {
      throw new IOException(impossible);
    }
  }

  private static void keytool(Path store, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-J-XX:TieredStopAtLevel=1",
        "-genkeypair", "-keyalg", "EC",
        "-groupname", "secp256r1", "-validity", "2", "-storetype", "PKCS12", "-keystore", store.toString(),
        "-storepass", PASSWORD));
    command.addAll(Arrays.asList(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("keytool: " + said);
    }
  }

  private static void pem(Path file, String kind, byte[] content) throws IOException {
    Files.writeString(file, "-----BEGIN " + kind + "-----\n"
        + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(content) + "\n-----END " + kind
        + "-----\n");
  }

  /** What others check the certificate against. */
  public Path authority() {
    return directory.resolve("ca.pem");
  }

  public Path certificate() {
    return directory.resolve("process.pem");
  }

  /** PKCS 8. */
  public Path key() {
    return directory.resolve("process.key");
  }
}
