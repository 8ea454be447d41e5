package io.pika.tests.bench.search;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Seeded documents of 10 to 30 words, which follow Zipf's law. No word has a suffix that a stemmer removes. */
final class Corpus {
  /** Not in the vocabulary. One of {@link #PLANTED_EVERY} documents has it, one to three times. */
  static final String PLANTED = "pika";
  static final int PLANTED_EVERY = 10;
  private static final int VOCABULARY = 50_000;
  /** The ranks that stop words have in a natural language. */
  private static final int SKIPPED_RANKS = 50;
  private static final String CONSONANTS = "bdfgklmnprstvz";
  private static final String VOWELS = "aou";
  private static final int SYLLABLES = 3;
  /** A prime, which keeps words of similar rank apart in the alphabet. */
  private static final int SPREAD = 7919;

  private final String[] words = IntStream.range(0, VOCABULARY).mapToObj(Corpus::word).toArray(String[]::new);
  private final double[] cumulativeWeights = new double[VOCABULARY];

  record Document(String key, String text, long number) {}

  Corpus() {
    double sum = 0;
    for (int rank = 0; rank < VOCABULARY; rank++) {
      sum += 1.0 / (SKIPPED_RANKS + rank);
      cumulativeWeights[rank] = sum;
    }
  }

  /** Rank 0 is the most frequent. */
  static String word(int rank) {
    StringBuilder word = new StringBuilder();
    int digits = rank * SPREAD;
    for (int i = 0; i < SYLLABLES; i++) {
      word.append(CONSONANTS.charAt(digits % CONSONANTS.length()));
      digits /= CONSONANTS.length();
      word.append(VOWELS.charAt(digits % VOWELS.length()));
      digits /= VOWELS.length();
    }
    return word.toString();
  }

  Document document(int index) {
    SplittableRandom random = new SplittableRandom(index);
    String key = "doc:" + HexFormat.of().toHexDigits(random.nextLong());
    String[] text = new String[random.nextInt(10, 31)];
    Arrays.setAll(text, _ -> draw(random));
    for (int left = index % PLANTED_EVERY == 0 ? random.nextInt(1, 4) : 0; left > 0; left--) {
      text[random.nextInt(text.length)] = PLANTED;
    }
    return new Document(key, String.join(" ", text), random.nextLong(1_000_000_000));
  }

  private String draw(SplittableRandom random) {
    int found = Arrays.binarySearch(cumulativeWeights, random.nextDouble(cumulativeWeights[VOCABULARY - 1]));
    return words[found < 0 ? -found - 1 : found];
  }
}
