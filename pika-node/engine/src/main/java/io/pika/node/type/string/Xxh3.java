package io.pika.node.type.string;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;

/** XXH3 with 64 bits, seed 0 and the default secret: the hash that DIGEST returns. */
public final class Xxh3 {
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class,
      ByteOrder.LITTLE_ENDIAN);
  private static final byte[] SECRET = HexFormat.of()
      .parseHex("b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
          + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
          + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
          + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
          + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
          + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");
  private static final long PRIME32_1 = 0x9E3779B1L;
  private static final long PRIME32_2 = 0x85EBCA77L;
  private static final long PRIME32_3 = 0xC2B2AE3DL;
  private static final long PRIME64_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME64_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME64_3 = 0x165667B19E3779F9L;
  private static final long PRIME64_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME64_5 = 0x27D4EB2F165667C5L;
  private static final long PRIME_MX1 = 0x165667919E3779F9L;
  private static final long PRIME_MX2 = 0x9FB21C651E98DF25L;
  private static final int STRIPE_BYTES = 64;
  private static final int STRIPES_PER_BLOCK = 16;

  private Xxh3() {}

  /** 16 hexadecimal digits in lower case. */
  public static String hex(byte[] in) {
    return HexFormat.of().toHexDigits(hash(in));
  }

  private static long hash(byte[] in) {
    if (in.length <= 8) {
      return in.length <= 3 ? upTo3(in) : upTo8(in);
    }
    if (in.length <= 128) {
      return avalanche(in.length <= 16 ? upTo16(in) : upTo128(in));
    }
    return avalanche(in.length <= 240 ? upTo240(in) : striped(in));
  }

  private static long upTo3(byte[] in) {
    int n = in.length;
    long hash = u64(SECRET, 56) ^ u64(SECRET, 64);
    if (n > 0) {
      long combined = (in[0] & 0xffL) << 16 | (in[n >> 1] & 0xffL) << 24 | (in[n - 1] & 0xffL)
          | (long) n << 8;
      hash = combined ^ u32(SECRET, 0) ^ u32(SECRET, 4);
    }
    hash = (hash ^ hash >>> 33) * PRIME64_2;
    hash = (hash ^ hash >>> 29) * PRIME64_3;
    return hash ^ hash >>> 32;
  }

  private static long upTo8(byte[] in) {
    long hash = (u32(in, in.length - 4) | u32(in, 0) << 32) ^ u64(SECRET, 8) ^ u64(SECRET, 16);
    hash = (hash ^ Long.rotateLeft(hash, 49) ^ Long.rotateLeft(hash, 24)) * PRIME_MX2;
    hash = (hash ^ ((hash >>> 35) + in.length)) * PRIME_MX2;
    return hash ^ hash >>> 28;
  }

  private static long upTo16(byte[] in) {
    long low = u64(in, 0) ^ u64(SECRET, 24) ^ u64(SECRET, 32);
    long high = u64(in, in.length - 8) ^ u64(SECRET, 40) ^ u64(SECRET, 48);
    return in.length + Long.reverseBytes(low) + high + fold(low, high);
  }

  private static long upTo128(byte[] in) {
    long hash = in.length * PRIME64_1;
    for (int i = 0; i <= (in.length - 1) / 32; i++) {
      hash += mix(in, 16 * i, 32 * i) + mix(in, in.length - 16 * (i + 1), 32 * i + 16);
    }
    return hash;
  }

  private static long upTo240(byte[] in) {
    long hash = in.length * PRIME64_1;
    for (int i = 0; i < 8; i++) {
      hash += mix(in, 16 * i, 16 * i);
    }
    hash = avalanche(hash);
    for (int i = 8; i < in.length / 16; i++) {
      hash += mix(in, 16 * i, 16 * (i - 8) + 3);
    }
    return hash + mix(in, in.length - 16, 119);
  }

  private static long striped(byte[] in) {
    long[] lanes = {PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1};
    int lastSecret = SECRET.length - STRIPE_BYTES;
    for (int stripe = 0; stripe < (in.length - 1) / STRIPE_BYTES; stripe++) {
      accumulate(lanes, in, stripe * STRIPE_BYTES, stripe % STRIPES_PER_BLOCK * 8);
      if ((stripe + 1) % STRIPES_PER_BLOCK == 0) {
        Arrays.setAll(lanes, i -> (lanes[i] ^ lanes[i] >>> 47 ^ u64(SECRET, lastSecret + 8 * i)) * PRIME32_1);
      }
    }
    accumulate(lanes, in, in.length - STRIPE_BYTES, lastSecret - 7);
    long hash = in.length * PRIME64_1;
    for (int i = 0; i < lanes.length; i += 2) {
      hash += fold(lanes[i] ^ u64(SECRET, 11 + 8 * i), lanes[i + 1] ^ u64(SECRET, 19 + 8 * i));
    }
    return hash;
  }

  private static void accumulate(long[] lanes, byte[] in, int at, int secretAt) {
    for (int i = 0; i < lanes.length; i++) {
      long value = u64(in, at + 8 * i);
      long keyed = value ^ u64(SECRET, secretAt + 8 * i);
      lanes[i ^ 1] += value;
      lanes[i] += (keyed & 0xffffffffL) * (keyed >>> 32);
    }
  }

  private static long mix(byte[] in, int at, int secretAt) {
    return fold(u64(in, at) ^ u64(SECRET, secretAt), u64(in, at + 8) ^ u64(SECRET, secretAt + 8));
  }

  private static long fold(long a, long b) {
    return a * b ^ Math.unsignedMultiplyHigh(a, b);
  }

  private static long avalanche(long value) {
    long hash = (value ^ value >>> 37) * PRIME_MX1;
    return hash ^ hash >>> 32;
  }

  private static long u64(byte[] bytes, int at) {
    return (long) LONG.get(bytes, at);
  }

  private static long u32(byte[] bytes, int at) {
    return Integer.toUnsignedLong((int) INT.get(bytes, at));
  }
}
