package io.pika.core.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AllowedHostsTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
                              |                            | true
      LOCALHOST:6449          |                            | true
      [::1]:6449              | http://[::1]:3000          | true
      127.0.0.1:6449          | https://shop.localhost     | true
      127.0.0.1:6449          | http://app.test:8080       | true
      192.0.2.1:6459          | http://192.0.2.1:6459      | true
      127.0.0.1:6449          | http://192.0.2.1           | false
      127.0.0.1:6449          | null                       | false
      127.0.0.1:6449          | https://localhost.example  | false
      127.0.0.1:6449          | https://notlocalhost       | false
      127.0.0.1:6449          | http://127.0.0.1.example   | false
      rebound.example:6449    |                            | false
      rebound.example:6449    | http://rebound.example:6449| false
      127.0.0.1.example       |                            | false
      """)
  void onlyListedNamesAndLocalPagesPass(@Nullable String host, @Nullable String origin, boolean allowed) {
    assertThat(AllowedHosts.parse("localhost, App.test").refusal(host, origin) == null).isEqualTo(allowed);
    assertThat(AllowedHosts.parse("").refusal(host, origin)).isNull();
  }
}
