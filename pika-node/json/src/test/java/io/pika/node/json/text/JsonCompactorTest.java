package io.pika.node.json.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonCompactorTest {
  private static final String SAMPLE = "{\"a\": [0, -1, 0.00001, 10.5, -0.0, 12345678901234.5, true, null], \"b\":\"é\\n\\\"\", \"c\":{\"a\":{}, \"e\":[]}}";
  private static final byte[] LETTERS = "{}[]\":,\\/ \t\0-+.0019eabué".getBytes(UTF_8);

  @Test
  void whateverItAcceptsEqualsTheParsedForm() {
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < 50_000; i++) {
      byte[] text = SAMPLE.getBytes(UTF_8);
      random.ints(random.nextInt(1, 4), 0, text.length)
          .forEach(at -> text[at] = LETTERS[random.nextInt(LETTERS.length)]);
      byte[] compact = JsonCompactor.compact(text);
      if (compact != null) {
        assertThat(compact).as(new String(text, UTF_8))
            .isEqualTo(JsonWriter.document(JsonReader.parse(text)));
        accepted++;
      }
    }
    assertThat(accepted).isGreaterThan(1000);
  }
}
