package io.pika.core.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoginTokenTest {
  @Test
  void aTokenKeepsItsFormat() {
    LoginToken token = new LoginToken("acme", Bytes.of("a\0b"));

    assertThat(token.encode()).isEqualTo("pikat_YWNtZQBhAGI");
    assertThat(LoginToken.decode("pikat_YWNtZQBhAGI".getBytes(UTF_8))).contains(token);
    assertThat(token).hasToString("token of acme");
  }

  @Test
  void anythingElseIsAnOrdinaryPassword() {
    for (String password : List.of("", "secret", "pikat_", "pikat_not base64", "pikat_YWNtZQ", "pikat_AGE")) {
      assertThat(LoginToken.decode(password.getBytes(UTF_8))).as(password).isEmpty();
    }
  }
}
