package io.pika.node.objectstore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * MinIO closes the connection after a 412 without announcing it, so it returns to the pool. A few of those would use up the SDK's attempts
 * for one call. Each 412 therefore allows one more immediate attempt.
 */
final class DroppedConnections implements SdkHttpClient {
  private final SdkHttpClient client;
  private final int poolSize;
  private final AtomicInteger dropped = new AtomicInteger();

  DroppedConnections(SdkHttpClient client, int poolSize) {
    this.client = client;
    this.poolSize = poolSize;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return new ExecutableHttpRequest() {
      private volatile ExecutableHttpRequest attempt = client.prepareRequest(request);
      private volatile boolean aborted;

      @Override
      public HttpExecuteResponse call() throws IOException {
        while (true) {
          try {
            return counted(attempt.call());
          } catch (InterruptedIOException | ConnectException otherCause) {
            throw otherCause;
          } catch (IOException failure) {
            attempt = client.prepareRequest(request);
            if (aborted || dropped.getAndUpdate(count -> Math.max(0, count - 1)) == 0) {
              throw failure;
            }
          }
        }
      }

      @Override
      public void abort() {
        aborted = true;
        attempt.abort();
      }
    };
  }

  private HttpExecuteResponse counted(HttpExecuteResponse response) {
    if (response.httpResponse().statusCode() == HttpURLConnection.HTTP_PRECON_FAILED) {
      dropped.updateAndGet(count -> Math.min(poolSize, count + 1));
    }
    return response;
  }

  @Override
  public String clientName() {
    return client.clientName();
  }

  @Override
  public void close() {
    client.close();
  }
}
