package io.pika.core.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CidrTest {
  @Test
  void aNetworkContainsExactlyTheAddressesWithItsPrefix() {
    assertThat(contained("10.16.0.0/12", "10.15.255.255", "10.16.0.0", "10.31.255.255", "10.32.0.0",
        "::ffff:10.16.0.1"))
        .containsExactly("10.16.0.0", "10.31.255.255", "::ffff:10.16.0.1");
    assertThat(contained("192.0.2.7", "192.0.2.6", "192.0.2.7")).containsExactly("192.0.2.7");
    assertThat(contained("0.0.0.0/0", "203.0.113.1", "::1")).containsExactly("203.0.113.1");
    assertThat(contained("2001:db8::/33", "2001:db8:7fff::1", "2001:db8:8000::"))
        .containsExactly("2001:db8:7fff::1");
  }

  /** Goes through the text form, in which networks are stored. */
  private static List<String> contained(String network, String... addresses) {
    Cidr stored = Cidr.parse(Cidr.parse(network).toString());
    return Stream.of(addresses).filter(address -> stored.contains(InetAddress.ofLiteral(address))).toList();
  }

  @Test
  void ambiguousAndMalformedNetworksAreRefused() {
    for (String text : List.of("", "localhost", "10.1", "010.0.0.0/8", "10.0.0.1/8", "10.0.0.0/33",
        "256.0.0.0", "::/129", ":::", "fe80::1%1", "10.0.0.0/")) {
      assertThatThrownBy(() -> Cidr.parse(text), "%s", text).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
