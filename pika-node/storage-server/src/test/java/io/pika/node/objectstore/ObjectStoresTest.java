package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.s3.S3Client;

class ObjectStoresTest {
  @Test
  void trailingSlashDoesNotChangeThePrefix() {
    assertThat(S3Location.parse("s3://bucket/a/b/", "", ""))
        .isEqualTo(S3Location.parse("s3://bucket/a/b", "", ""))
        .isEqualTo(new S3Location("bucket", "a/b/", null, "", S3Provider.STANDARD, false));
    assertThat(S3Location.parse("s3://bucket/", "", "").url()).isEqualTo("s3://bucket");
  }

  @Test
  void theEndpointChoosesTheProviderAndWhereTheBucketIsNamed() {
    assertAddress("https://bucket.example.invalid:9000", S3Provider.STANDARD,
        "https://bucket.example.invalid:9000/bucket/k");
    assertAddress("https://{bucket}.example.invalid", S3Provider.STANDARD,
        "https://bucket.example.invalid/k");
    assertAddress("https://storage.googleapis.com", S3Provider.GOOGLE,
        "https://storage.googleapis.com/bucket/k");
    assertAddress("https://oss-eu-central-1.aliyuncs.com", S3Provider.ALIBABA,
        "https://bucket.oss-eu-central-1.aliyuncs.com/k");
    assertAddress("https://bucket.cos.eu-frankfurt.myqcloud.com", S3Provider.TENCENT,
        "https://bucket.cos.eu-frankfurt.myqcloud.com/k");
  }

  /** Sends no request. */
  private static void assertAddress(String endpoint, S3Provider provider, String url) {
    S3Location location = S3Location.parse("s3://bucket", endpoint, "auto");
    assertThat(location.provider()).isEqualTo(provider);
    try (
        S3Client client = S3Clients.open(location, () -> AwsBasicCredentials.create("key", "secret"), null)) {
      assertThat(client.utilities().getUrl(request -> request.bucket("bucket").key("k"))).hasToString(url);
    }
  }

  @Test
  void malformedSettingsAreRefusedWithoutEchoingSecrets() {
    for (String location : List.of("", "s3://", "s3:/bucket", "s3://B", "gs://bucket", "s3://bucket/a//b",
        "s3://id:hunter2@bucket")) {
      assertRefused(location, "", "", "object-store");
    }
    for (String endpoint : List.of("127.0.0.1:9000", "http://", "http://a b", "http://127.0.0.1:99999",
        "http://id:hunter2@127.0.0.1")) {
      assertRefused("s3://bucket", endpoint, "", "s3-endpoint");
    }
    assertRefused("bucket/prefix", "http://127.0.0.1", "", "s3-endpoint");
    assertRefused("s3://bucket", "", "us east", "s3-region");
  }

  private static void assertRefused(String location, String endpoint, String region, String setting) {
    assertThatThrownBy(() -> ObjectStores.open(location, endpoint, region))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(setting).hasMessageNotContaining("hunter2");
  }
}
