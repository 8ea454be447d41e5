package io.pika.tests.serverless;

import com.sun.net.httpserver.HttpServer;
import io.pika.testkit.process.FaultProxy;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.s3.MinioServer;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** MinIO behind a proxy that counts traffic, and can intercept a request, drop connections or reply 503 SlowDown instead. */
final class FaultyS3 implements AutoCloseable {
  private static final byte[] SLOW_DOWN = "<Error><Code>SlowDown</Code><Message>Too many requests</Message></Error>"
      .getBytes(StandardCharsets.UTF_8);

  enum Mode {
    WORKING, DOWN, THROTTLING
  }

  private final Path directory;
  private final MinioServer minio;
  private final FaultProxy proxy;
  private final HttpServer throttle;

  FaultyS3(Path directory) throws IOException {
    this.directory = directory;
    minio = MinioServer.start(directory);
    proxy = FaultProxy.to(minio.port());
    throttle = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            exchange.sendResponseHeaders(503, SLOW_DOWN.length);
            exchange.getResponseBody().write(SLOW_DOWN);
          }
        });
    throttle.start();
  }

  void createBucket(String name) {
    minio.createBucket(name);
  }

  /** Takes effect when the storage servers next start. */
  void configure(ServerlessCluster cluster, String bucket) {
    cluster.useS3("s3://" + bucket + "/pika", URI.create("http://127.0.0.1:" + proxy.port()),
        minio.environment());
  }

  void switchTo(Mode mode) {
    proxy.redirect(switch (mode) {
      case WORKING -> minio.port();
      case DOWN -> FreePort.any();
      case THROTTLING -> throttle.getAddress().getPort();
    });
  }

  /**
   * Holds the next request with this method and a path that contains a match, runs the action, and discards the request. The result
   * completes after the action.
   */
  Future<?> intercept(String method, String pathPattern, Runnable action) {
    Pattern request = Pattern.compile(method + " \\S*" + pathPattern);
    AtomicBoolean seen = new AtomicBoolean();
    FutureTask<Boolean> task = new FutureTask<>(action, true);
    proxy.filter(bytes -> {
      if (!request.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).lookingAt()
          || seen.getAndSet(true)) {
        return true;
      }
      task.run();
      return false;
    });
    return task;
  }

  /** The keys in a bucket. MinIO keeps each object as a directory with a file {@code xl.meta}. */
  List<String> keys(String bucket) {
    return keysBelow(directory.resolve("data").resolve(bucket).toFile(), "").sorted().toList();
  }

  private static Stream<String> keysBelow(File parent, String key) {
    return new File(parent, "xl.meta").exists()
        ? Stream.of(key.substring(1))
        : Stream.ofNullable(parent.listFiles()).flatMap(Stream::of)
            .flatMap(child -> keysBelow(child, key + "/" + child.getName()));
  }

  /** Adds to each request's round trip. */
  void addLatency(Duration latency) {
    proxy.delay(latency.dividedBy(2));
  }

  long requestBytes() {
    return proxy.bytesToTarget();
  }

  @Override
  public void close() {
    proxy.close();
    throttle.stop(0);
    minio.close();
  }
}
