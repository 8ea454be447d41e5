package io.pika.testkit.s3;

import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.InstalledTools;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A MinIO process on a free loopback port. It ends with this JVM at the latest. */
public final class MinioServer implements AutoCloseable {
  public static final String ACCESS_KEY = "testkey";
  public static final String SECRET_KEY = "testsecret";
  public static final String REGION = "us-east-1";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final int HTTP_TIMEOUT_MS = 5000;

  private final Path directory;
  private final int port = FreePort.any();
  private Process process;

  private MinioServer(Path directory) {
    this.directory = directory.toAbsolutePath();
    this.process = launch();
  }

  /** The {@code minio} on the PATH, or the one that {@code ./pika test} installs. */
  public static Optional<Path> program() {
    return InstalledTools.find("minio", "tools");
  }

  /** Starts a server without buckets and waits until it is ready. Its data and log go into the directory. */
  public static MinioServer start(Path directory) {
    return new MinioServer(directory);
  }

  /** Returns the bucket's location, {@code s3://name}. A single-drive MinIO treats each top-level directory as a bucket. */
  public String createBucket(String name) {
    try {
      Files.createDirectories(directory.resolve("data").resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "s3://" + name;
  }

  public int port() {
    return port;
  }

  public String endpoint() {
    return "http://127.0.0.1:" + port;
  }

  /** Gives a child process this server's credentials, and keeps its SDK away from the user's AWS configuration. */
  public Map<String, String> environment() {
    String absent = directory.resolve("no-aws-profile").toString();
    return Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY, "AWS_SESSION_TOKEN",
        "",
        "AWS_REGION", REGION, "AWS_EC2_METADATA_DISABLED", "true", "AWS_CONFIG_FILE", absent,
        "AWS_SHARED_CREDENTIALS_FILE", absent);
  }

  /** Kills the process: connections are refused until {@link #restart}. */
  public void stop() {
    process.destroyForcibly().onExit().join();
  }

  /** Starts it again with the same port and data. */
  public void restart() {
    stop();
    process = launch();
  }

  /** Freezes the process: requests hang until {@link #resume}. */
  public void pause() {
    Signals.stop(process);
  }

  public void resume() {
    Signals.goOn(process);
  }

  @Override
  public void close() {
    stop();
  }

  private Process launch() {
    Path program = program()
        .orElseThrow(() -> new IllegalStateException("minio is not installed; ./pika test installs it"));
    Path log = directory.resolve("minio.log");
    ProcessBuilder builder = new ProcessBuilder(program.toString(), "server",
        directory.resolve("data").toString(),
        "--address", "127.0.0.1:" + port, "--certs-dir", directory.resolve("certs").toString(), "--quiet")
        .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(Map.of("MINIO_ROOT_USER", ACCESS_KEY, "MINIO_ROOT_PASSWORD", SECRET_KEY,
        "MINIO_UPDATE", "off", "MINIO_BROWSER", "off", "MINIO_CALLHOME_ENABLE", "off"));
    try {
      Files.createDirectories(directory.resolve("data"));
      Process started = builder.start();
      Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
      long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
      while (!isReady()) {
        if (!started.isAlive() || System.nanoTime() - deadline > 0) {
          started.destroyForcibly();
          throw new IllegalStateException("minio did not start:\n" + Files.readString(log));
        }
        Pause.millis(50);
      }
      return started;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isReady() throws IOException {
    var connection = (HttpURLConnection) URI.create(endpoint() + "/minio/health/cluster").toURL()
        .openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(HTTP_TIMEOUT_MS);
    connection.setReadTimeout(HTTP_TIMEOUT_MS);
    try {
      return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException notListening) {
      return false;
    } finally {
      connection.disconnect();
    }
  }
}
