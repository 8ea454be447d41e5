package io.pika.node.objectstore;

import io.pika.core.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Configures the AWS SDK. */
final class S3Clients {
  /** Includes the SDK's retries. */
  static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(10);
  /** Enough for all upload, read and prefetch threads. Connections open on demand. */
  private static final int MAX_CONNECTIONS = 1024;

  private S3Clients() {}

  /** The default chain would pass over a refused web identity, and use the machine's role or report that there are no credentials. */
  static AwsCredentialsProvider credentials() {
    return SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()
        && SdkSystemSetting.AWS_ROLE_ARN.getStringValue().isPresent()
        && SdkSystemSetting.AWS_ACCESS_KEY_ID.getStringValue().isEmpty()
            ? WebIdentityTokenFileCredentialsProvider.create()
            : DefaultCredentialsProvider.builder().build();
  }

  /** Null for an empty path. Throws IllegalArgumentException if the file is unusable. */
  static @Nullable TrustManager trust(Path caFile) {
    try {
      return caFile.toString().isEmpty() ? null : PemFiles.trust(caFile);
    } catch (IOException unusable) {
      throw new IllegalArgumentException("s3-ca-file cannot be read: " + unusable.getMessage(), unusable);
    }
  }

  static S3Client open(S3Location location, AwsCredentialsProvider credentials,
      @Nullable TrustManager trust) {
    Apache5HttpClient.Builder http = Apache5HttpClient.builder().connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(SOCKET_TIMEOUT).maxConnections(MAX_CONNECTIONS);
    if (trust != null) {
      http.tlsTrustManagersProvider(() -> new TrustManager[]{trust});
    }
    S3ClientBuilder builder = S3Client.builder().region(region(location)).credentialsProvider(credentials)
        .httpClientBuilder(
            defaults -> new DroppedConnections(http.buildWithDefaults(defaults), MAX_CONNECTIONS))
        .addPlugin(LegacyMd5Plugin.create())
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
        .overrideConfiguration(calls -> calls.apiCallTimeout(CALL_TIMEOUT).retryStrategy(RetryMode.STANDARD));
    if (location.endpoint() != null) {
      builder.endpointOverride(location.endpoint()).forcePathStyle(location.pathStyle());
    }
    if (location.provider() == S3Provider.GOOGLE) {
      builder.putAuthScheme(new GoogleSigner());
    }
    return builder.build();
  }

  private static Region region(S3Location location) {
    return location.region().isEmpty()
        ? new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(),
            () -> Region.US_EAST_1).getRegion()
        : Region.of(location.region());
  }
}
