package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectStoresTest {
  @Test
  void trailingSlashDoesNotChangeThePrefix() {
    assertThat(S3Location.parse("s3://bucket/a/b/", "", ""))
        .isEqualTo(S3Location.parse("s3://bucket/a/b", "", ""))
        .isEqualTo(new S3Location("bucket", "a/b/", null, ""));
    assertThat(S3Location.parse("s3://bucket/", "", "").url()).isEqualTo("s3://bucket");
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
