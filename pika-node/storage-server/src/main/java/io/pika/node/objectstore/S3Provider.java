package io.pika.node.objectstore;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Where providers differ from Amazon S3. A provider is known by its endpoint's domain. */
enum S3Provider {
  STANDARD("", "If-None-Match", "*"),
  GOOGLE(".googleapis.com", "x-goog-if-generation-match", "0"),
  ALIBABA(".aliyuncs.com", "x-oss-forbid-overwrite", "true"),
  TENCENT(".myqcloud.com", "x-cos-forbid-overwrite", "true");

  private static final int CONFLICT = 409;
  private static final int PRECONDITION_FAILED = 412;

  private final String domain;
  private final String createOnlyHeader;
  private final String createOnlyValue;

  S3Provider(String domain, String createOnlyHeader, String createOnlyValue) {
    this.domain = domain;
    this.createOnlyHeader = createOnlyHeader;
    this.createOnlyValue = createOnlyValue;
  }

  static S3Provider ofHost(String host) {
    return Stream.of(GOOGLE, ALIBABA, TENCENT)
        .filter(provider -> host.toLowerCase(Locale.ROOT).endsWith(provider.domain))
        .findFirst().orElse(STANDARD);
  }

  /** The headers that make a PUT fail if its key exists. */
  Map<String, List<String>> createOnly() {
    return Map.of(createOnlyHeader, List.of(createOnlyValue));
  }

  boolean refusesPathStyle() {
    return this == ALIBABA || this == TENCENT;
  }

  /** Other conflicts do not prove that the key exists, as with Amazon's {@code ConditionalRequestConflict}. */
  static boolean isKeyTaken(S3Exception reply) {
    String code = reply.awsErrorDetails() == null ? null : reply.awsErrorDetails().errorCode();
    return reply.statusCode() == PRECONDITION_FAILED
        || (reply.statusCode() == CONFLICT
            && ("FileAlreadyExists".equals(code) || "ObjectAlreadyExists".equals(code)));
  }
}
