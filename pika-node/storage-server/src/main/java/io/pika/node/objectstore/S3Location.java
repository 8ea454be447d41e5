package io.pika.node.objectstore;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The validated S3 settings. Errors do not repeat the input, which may contain a secret.
 *
 * @param prefix empty, or ending in a slash
 * @param endpoint null for AWS; without the bucket
 * @param region empty for the default
 * @param pathStyle whether the bucket is named in the path instead of the host
 */
record S3Location(String bucket, String prefix, @Nullable URI endpoint, String region, S3Provider provider,
    boolean pathStyle) {
  private static final Pattern LOCATION = Pattern
      .compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/([^?#]*?)/?)?");
  private static final int MAX_PORT = 65535;

  static S3Location parse(String location, String endpoint, String region) {
    Matcher parts = LOCATION.matcher(location);
    if (!parts.matches()) {
      throw new IllegalArgumentException("object-store must be a directory or s3://bucket/prefix; "
          + "a bucket name has 3 to 63 lowercase letters, digits, dots and hyphens");
    }
    String prefix = Objects.requireNonNullElse(parts.group(2), "");
    if (!prefix.isEmpty() && !ObjectKeys.isValid(prefix)) {
      throw new IllegalArgumentException(
          "the prefix in object-store must not have an empty, '.' or '..' segment");
    }
    if (!region.matches("[A-Za-z0-9-]*")) {
      throw new IllegalArgumentException("s3-region must be a region name such as us-east-1");
    }
    String bucket = parts.group(1);
    String directory = prefix.isEmpty() ? "" : prefix + "/";
    if (endpoint.isEmpty()) {
      return new S3Location(bucket, directory, null, region, S3Provider.STANDARD, false);
    }
    String plain = endpoint.replace("://{bucket}.", "://");
    S3Provider provider = S3Provider.ofHost(parseEndpoint(plain).getHost());
    if (provider.refusesPathStyle()) {
      // Their consoles show the endpoint with the bucket.
      return new S3Location(bucket, directory, parseEndpoint(plain.replace("://" + bucket + ".", "://")),
          region, provider, false);
    }
    return new S3Location(bucket, directory, parseEndpoint(plain), region, provider, plain.equals(endpoint));
  }

  private static URI parseEndpoint(String endpoint) {
    String expected = "s3-endpoint must be http://host[:port] or https://host[:port], without credentials";
    try {
      URI uri = new URI(endpoint);
      if (!endpoint.matches("https?://[^@?#]+") || uri.getHost() == null || uri.getPort() > MAX_PORT) {
        throw new IllegalArgumentException(expected);
      }
      return uri;
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(expected);
    }
  }

  String url() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
  }
}
