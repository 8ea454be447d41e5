package io.pika.proxy.rdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** RedisJSON's encoding 4. The bytes follow RFC 8949, RFC 8746 and the module's source; no Redis with the module wrote them. */
class CborJsonTest {
  private static String text(String hex) {
    return new String(CborJson.toText(HexFormat.of().parseHex(hex.replace(" ", "")), 10_000), UTF_8);
  }

  @Test
  void integersKeepAll64Bits() {
    assertThat(text("89 00 17 1818 190100 1a00010000 1bffffffffffffffff 20 390100 3b7fffffffffffffff"))
        .isEqualTo("[0,23,24,256,65536,18446744073709551615,-1,-257,-9223372036854775808]");
  }

  @Test
  void aSingleFloatIsADoubleInAnyWidth() {
    assertThat(text("86 f93c00 f98000 f92e66 fa3dcccccd fb3fb999999999999a f97e00"))
        .isEqualTo("[1.0,-0.0,0.0999755859375,0.10000000149011612,0.1,null]");
  }

  @Test
  void objectsKeepTheirOrderAndStringsAreEscaped() {
    assertThat(text("a3 617a 83f4f5f6 6161 a0 60 68 225c0a001f2f c3ab"))
        .isEqualTo("{\"z\":[false,true,null],\"a\":{},\"\":\"\\\"\\\\\\n\\u0000\\u001f/\u00eb\"}");
  }

  @Test
  void typedArraysOfIntegersAreLittleEndian() {
    assertThat(text("84 d840 4201ff d845 420180 d846 4401000080 d847 480100000000000080"))
        .isEqualTo("[[1,255],[32769],[2147483649],[9223372036854775809]]");
    assertThat(text("85 d848 4201ff d84d 420180 d84e 4401000080 d84f 480100000000000080 d848 40"))
        .isEqualTo("[[1,-1],[-32767],[-2147483647],[-9223372036854775807],[]]");
  }

  @Test
  void typedArraysOfFloatsHaveTheirShortestDigits() {
    assertThat(text("d854 48 cd34 4842 00c0 ff7b")).isEqualTo("[0.3,3.14,-2.0,65504.0]");
    assertThat(text("da00010000 46 9a3e 4940 00c0")).isEqualTo("[0.3,3.14,-2.0]");
    assertThat(text("d855 48 9a99993e d00f4940")).isEqualTo("[0.3,3.14159]");
    assertThat(text("d856 48 9a9999999999b93f")).isEqualTo("[0.1]");
  }

  @Test
  void everyFinite16BitFloatSurvivesItsText() {
    for (int bits = 0; bits < 1 << 16; bits++) {
      if (Float.isFinite(Float.float16ToFloat((short) bits))) {
        String array = text(String.format(Locale.ROOT, "d85442%04x", Short.reverseBytes((short) bits)));
        float parsed = Float.parseFloat(array.substring(1, array.length() - 1));
        assertThat(Float.floatToFloat16(parsed)).isEqualTo((short) bits);
      }
    }
  }

  @Test
  void whatRedisJsonNeverWritesIsDamage() {
    for (String hex : new String[]{"", "8201", "0101", "6261", "a10101", "4101", "9f01ff", "f7", "c101",
        "d84001", "d8454101", "3b8000000000000000", "9bffffffffffffffff", "9b7fffffffffffffff01",
        "7bffffffffffffffff", "81".repeat(100_000) + "01"}) {
      assertThatThrownBy(() -> text(hex), "%.20s", hex).isInstanceOf(DamagedException.class);
    }
  }

  @Test
  void theTextIsBounded() {
    assertThatThrownBy(() -> text("d840 591000" + "ff".repeat(0x1000))).isInstanceOf(TooLongException.class);
  }
}
