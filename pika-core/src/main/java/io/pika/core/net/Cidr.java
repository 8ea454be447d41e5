package io.pika.core.net;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An IPv4 or IPv6 network, such as {@code 10.0.0.0/8}. It contains addresses of its own family only. */
public record Cidr(InetAddress network, int prefixBits) {
  /** Stricter than the JDK, which reads 10.1 as 10.0.0.1. */
  private static final Pattern SYNTAX = Pattern
      .compile(
          "((?:(?:0|[1-9]\\d{0,2})\\.){3}(?:0|[1-9]\\d{0,2})|\\p{XDigit}{0,4}:[\\p{XDigit}:]{1,38})(?:/(\\d{1,3}))?");

  public Cidr {
    byte[] bytes = network.getAddress();
    if (prefixBits < 0 || prefixBits > bytes.length * Byte.SIZE) {
      throw new IllegalArgumentException("the prefix length must be from 0 to " + bytes.length * Byte.SIZE);
    }
    if (!Arrays.equals(bytes, masked(network, prefixBits))) {
      throw new IllegalArgumentException("the address has bits set beyond the prefix length");
    }
  }

  /** An address without a prefix length is a single host. Never resolves a name; throws IllegalArgumentException. */
  public static Cidr parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("it is not an IP address with an optional prefix length");
    }
    InetAddress network = InetAddress.ofLiteral(parts.group(1));
    String bits = parts.group(2);
    return new Cidr(network, bits == null ? network.getAddress().length * Byte.SIZE : Integer.parseInt(bits));
  }

  /** An empty allow list admits every address. */
  public static boolean allows(List<Cidr> allowList, InetAddress client) {
    return allowList.isEmpty() || allowList.stream().anyMatch(network -> network.contains(client));
  }

  public boolean contains(InetAddress address) {
    return Arrays.equals(network.getAddress(), masked(address, prefixBits));
  }

  private static byte[] masked(InetAddress address, int prefixBits) {
    byte[] bytes = address.getAddress();
    for (int i = 0; i < bytes.length; i++) {
      int keptBits = Math.clamp(prefixBits - (long) i * Byte.SIZE, 0, Byte.SIZE);
      bytes[i] = (byte) (bytes[i] & (0xFF00 >> keptBits));
    }
    return bytes;
  }

  @Override
  public String toString() {
    return network.getHostAddress() + "/" + prefixBits;
  }
}
