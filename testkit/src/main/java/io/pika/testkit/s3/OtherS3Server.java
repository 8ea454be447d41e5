package io.pika.testkit.s3;

import io.pika.testkit.process.ExternalProcess;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.InstalledTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** SeaweedFS or Garage on loopback, with one bucket and without telemetry. Requests of the test itself are sent with curl. */
public final class OtherS3Server implements AutoCloseable {
  public static final String BUCKET = "tables";
  /** In the form that Garage requires. */
  private static final String ACCESS_KEY = "GK" + "1".repeat(24);
  private static final String SECRET_KEY = "2".repeat(64);
  private static final String REGION = "us-east-1";
  private static final Pattern KEY = Pattern.compile("<Key>([^<]*)</Key>");

  private final ExternalProcess process;
  private final int port;

  private OtherS3Server(ExternalProcess process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Finds {@code weed} or {@code garage}. */
  public static Optional<Path> program(String name) {
    return InstalledTools.find(name, "tools-stores");
  }

  public static OtherS3Server seaweedFs(Path directory) throws IOException {
    int port = FreePort.any();
    List<String> command = new ArrayList<>(List.of(program("weed").orElseThrow().toString(), "server",
        "-dir=" + Files.createDirectories(directory.resolve("data")), "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
        "-master.telemetry=false",
        "-s3", "-s3.port=" + port, "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=64", "-volume.max=100"));
    Stream
        .of("master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port",
            "filer.port.grpc", "s3.port.grpc")
        .forEach(name -> command.add("-" + name + "=" + FreePort.any()));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(environment(directory));
    ExternalProcess process = ExternalProcess.start(builder, directory.resolve("log"),
        () -> createBucket(port));
    // A new master blocks the second upload for 20 s. A client that timed out would find its object created later.
    for (String method : List.of("PUT", "PUT", "PUT", "DELETE")) {
      if (request(port, method, "/warm-up", method.equals("PUT") ? "body" : "").isEmpty()) {
        process.close();
        throw new IllegalStateException("SeaweedFS refused a " + method + ":\n" + process.output());
      }
    }
    return new OtherS3Server(process, port);
  }

  public static OtherS3Server garage(Path directory) throws IOException {
    int port = FreePort.any();
    Path settings = Files.writeString(Files.createDirectories(directory).resolve("garage.toml"), """
        metadata_dir = "%1$s/meta"
        data_dir = "%1$s/data"
        db_engine = "sqlite"
        replication_factor = 1
        rpc_bind_addr = "127.0.0.1:%2$d"
        rpc_public_addr = "127.0.0.1:%2$d"
        rpc_secret = "%3$s"
        [s3_api]
        s3_region = "%4$s"
        api_bind_addr = "127.0.0.1:%5$d"
        """.formatted(directory, FreePort.any(), "3".repeat(64), REGION, port));
    List<String> garage = List.of(program("garage").orElseThrow().toString(), "-c", settings.toString());
    ExternalProcess process = ExternalProcess.start(new ProcessBuilder(with(garage, "server")),
        directory.resolve("log"),
        () -> run(with(garage, "status")).isPresent());
    String node = run(with(garage, "node", "id", "-q")).orElseThrow().substring(0, 64);
    for (String step : List.of("layout assign -z a -c 1G " + node, "layout apply --version 1",
        "key import --yes " + ACCESS_KEY + " " + SECRET_KEY, "bucket create " + BUCKET,
        "bucket allow --read --write --owner " + BUCKET + " --key " + ACCESS_KEY)) {
      if (run(with(garage, step.split(" "))).isEmpty()) {
        process.close();
        throw new IllegalStateException("garage " + step + " failed:\n" + process.output());
      }
    }
    return new OtherS3Server(process, port);
  }

  /** The credentials for a child process. They keep its SDK away from the user's AWS configuration. */
  public static Map<String, String> environment(Path directory) {
    String absent = directory.resolve("no-aws-profile").toString();
    return Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY, "AWS_REGION", REGION,
        "AWS_EC2_METADATA_DISABLED", "true", "AWS_CONFIG_FILE", absent, "AWS_SHARED_CREDENTIALS_FILE",
        absent);
  }

  public String endpoint() {
    return "http://127.0.0.1:" + port;
  }

  /** The first thousand. */
  public List<String> keys() {
    return KEY.matcher(request(port, "GET", "?list-type=2", "").orElseThrow()).results()
        .map(key -> key.group(1))
        .toList();
  }

  private static boolean createBucket(int port) {
    return request(port, "PUT", "", "").isPresent();
  }

  private static Optional<String> request(int port, String method, String query, String body) {
    return run(List.of("curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "60", "--aws-sigv4",
        "aws:amz:" + REGION + ":s3",
        "--user", ACCESS_KEY + ":" + SECRET_KEY, "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
        "--request", method, "--data-binary", body, "--header", "content-type: text/plain",
        "http://127.0.0.1:" + port + "/" + BUCKET + query));
  }

  private static List<String> with(List<String> program, String... arguments) {
    return Stream.concat(program.stream(), Stream.of(arguments)).toList();
  }

  /** The program's output; empty if it fails. */
  private static Optional<String> run(List<String> command) {
    try {
      Process child = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return child.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
