package io.pika.proxy.rdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** RDB version 15. Redis 8.10.5 wrote the file and the payloads, after FUNCTION LOAD, HIMPORT, SET and HSET. */
class HashTemplatesTest {
  private static final Map<String, String> SMALL = Map.of("name", "Ada", "age", "36", "7", "x");
  private static final Map<String, String> LARGE = Map.of("name", "v".repeat(70), "age", "1", "7", "y");
  private static final Map<String, String> LONG_NAMES = Map.of("f".repeat(70), "1", "id", "2");
  private static final Map<String, Map<String, String>> KEYS = Map.of("small", SMALL, "large", LARGE,
      "long-names", LONG_NAMES, "other", Map.of("name", "Bob", "age", "", "7", "-1"), "plain",
      Map.of("a", "1"), "text", Map.of());
  private static final String PACKED_NAMES = "001414000000030007018361676504846e616d6505ff";
  private static final String SMALL_PAYLOAD = "1d" + PACKED_NAMES
      + "13130000000400000181780224018341646104ff0f008e71c85e272f9249";

  private final byte[] bytes;

  HashTemplatesTest() throws IOException {
    try (InputStream in = Objects
        .requireNonNull(HashTemplatesTest.class.getResourceAsStream("templates.rdb"))) {
      bytes = in.readAllBytes();
    }
  }

  private static final class Fields extends IgnoredValue {
    final Map<String, String> all = new TreeMap<>();

    @Override
    public void field(byte[] field, byte[] value) {
      all.put(new String(field, UTF_8), new String(value, UTF_8));
    }
  }

  private RdbFile open(RdbFile.Position at, long maxBytes) throws IOException {
    RdbFile file = new RdbFile(new ByteArrayInputStream(bytes, (int) at.offset(), bytes.length), at,
        maxBytes);
    file.recallTemplates(() -> new ByteArrayInputStream(bytes));
    return file;
  }

  private static Map<String, Map<String, String>> read(RdbFile file, List<RdbFile.Position> positions)
      throws IOException {
    Map<String, Map<String, String>> keys = new TreeMap<>();
    for (RdbEntry entry = file.next(); entry != null; entry = file.next()) {
      if (entry instanceof RdbEntry.Key key) {
        Fields fields = new Fields();
        file.keepValue(1000);
        file.value(fields);
        keys.put(new String(key.name(), UTF_8), fields.all);
        assertThat(file.keptValue(key.type()) == null).isEqualTo(key.type().refersToTemplate());
      }
      positions.add(file.position());
    }
    return keys;
  }

  private static Map<String, String> restore(String hex) {
    byte[] payload = HexFormat.of().parseHex(hex);
    assertThat(Payload.isIntact(payload)).isTrue();
    RdbReader in = Payload.read(payload, 10_000);
    Fields fields = new Fields();
    RdbValue.read(in.takeType(), in, fields);
    return fields.all;
  }

  @Test
  void aFileIsReadFromItsStartAndFromEveryEntry() throws IOException {
    List<RdbFile.Position> positions = new ArrayList<>();
    assertThat(read(open(RdbFile.Position.START, 1000), positions)).isEqualTo(KEYS);

    List<Integer> keysLeft = new ArrayList<>();
    for (RdbFile.Position at : positions) {
      RdbFile resumed = open(at, 1000);
      Map<String, Map<String, String>> rest = read(resumed, new ArrayList<>());
      assertThat(KEYS).containsAllEntriesOf(rest);
      assertThat(resumed.wasChecksummed()).isTrue();
      keysLeft.add(rest.size());
    }
    assertThat(keysLeft).endsWith(6, 6, 5, 4, 3, 2, 1, 0);
  }

  @Test
  void payloadsCarryTheirFieldNames() {
    assertThat(restore(SMALL_PAYLOAD)).isEqualTo(SMALL);
    assertThat(restore("1f" + PACKED_NAMES + "0179c001c3094046017676e039000176760f0001d9be6fc451cbed"))
        .isEqualTo(LARGE);
    assertThat(
        restore("1d0102026964c3094046016666e039000166660d0d0000000300010102010101ff0f008a445b959872a99c"))
        .isEqualTo(LONG_NAMES);
  }

  @Test
  void onlyPayloadsOfRedis8MayLackTheChecksum() {
    String noChecksum = "00".repeat(8);
    assertThat(restore(SMALL_PAYLOAD.replace("8e71c85e272f9249", noChecksum))).isEqualTo(SMALL);
    assertThat(Payload.isIntact(HexFormat.of().parseHex("0001610a00" + noChecksum))).isFalse();
    assertThat(Payload.isIntact(HexFormat.of().parseHex("0001610f0001" + "00".repeat(7)))).isFalse();
  }

  @Test
  void aPayloadCannotReferToATemplateOrMiscountItsValues() {
    String footer = "0f00" + "00".repeat(8);
    assertThatThrownBy(() -> restore("20000161" + footer)).hasMessage("no hash template has the id 0");
    assertThatThrownBy(() -> restore("1d01010161" + "0d0d0000000300010102010101ff" + footer))
        .hasMessageContaining("more values than its template has fields");
    assertThatThrownBy(() -> restore("1d" + PACKED_NAMES + "0d0d0000000300010102010101ff" + footer))
        .isInstanceOf(DamagedException.class);
  }

  @Test
  void templatesTogetherMustFitInMemory() {
    assertThatThrownBy(() -> read(open(RdbFile.Position.START, 300), new ArrayList<>()))
        .isInstanceOf(RdbDamage.class).hasMessageContaining("it needs more memory");
  }

  @Test
  void everyChangedByteIsReportedAsDamage() {
    for (int at = 0; at < bytes.length; at++) {
      byte[] damaged = Arrays.copyOf(bytes, bytes.length);
      damaged[at] ^= 2;
      RdbFile file = new RdbFile(new ByteArrayInputStream(damaged), RdbFile.Position.START, 1000);
      assertThatThrownBy(() -> read(file, new ArrayList<>()), "byte %d", at).isInstanceOf(RdbDamage.class);
    }
  }
}
