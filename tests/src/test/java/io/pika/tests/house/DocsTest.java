package io.pika.tests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.tests.house.Sources.Source;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Documents point at things that exist, and every page can be found from an index. */
class DocsTest {
  private static final String INDEX = "docs/README.md";
  private static final Pattern LINK = Pattern.compile("\\[[^\\]]*\\]\\(([^)\\s]+)\\)");
  /** A page as messages, alerts, comments and the chart name it: by its path from the root. */
  private static final Pattern MENTION = Pattern.compile("(?<![\\w/])docs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final Pattern WORD = Pattern.compile("\\S+");
  private static final long WORD_BUDGET = 75_000;

  private static final List<Source> FILES = Sources.all();
  private static final List<Source> DOCUMENTS = FILES.stream()
      .filter(file -> file.name().endsWith(".md")).toList();

  @Test
  void everyLinkLeadsSomewhere() {
    List<String> broken = new ArrayList<>();
    for (Source document : DOCUMENTS) {
      for (String line : proseOf(document)) {
        Matcher link = LINK.matcher(line);
        while (link.find()) {
          if (!leadsSomewhere(document, link.group(1))) {
            broken.add(document.name() + ": " + link.group(1));
          }
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageThatCodeOrConfigurationNamesExists() {
    Source readme = document("README.md");
    List<String> broken = new ArrayList<>();
    List<String> mentioning = new ArrayList<>();
    for (Source file : FILES) {
      Matcher mention = MENTION.matcher(String.join("\n", file.lines()));
      while (mention.find()) {
        mentioning.add(file.name());
        if (!leadsSomewhere(readme, mention.group())) {
          broken.add(file.name() + ": " + mention.group());
        }
      }
    }
    assertThat(mentioning).anyMatch(name -> name.contains("/src/main/"))
        .anyMatch(name -> name.startsWith("etc/helm/"));
    assertThat(broken).isEmpty();
  }

  @Test
  void everyInternalsPageIsListed() throws Exception {
    String architecture = Files.readString(Sources.root().resolve("ARCHITECTURE.md"));
    assertThat(DOCUMENTS.stream().map(Source::name).filter(name -> name.startsWith("docs/internals/")))
        .isNotEmpty().allMatch(name -> architecture.contains("(" + name + ")"));
  }

  @Test
  void theIndexListsEveryPage() {
    Source index = document(INDEX);
    List<Path> listed = proseOf(index).stream().flatMap(line -> LINK.matcher(line).results())
        .map(link -> link.group(1).replaceFirst("#.*", ""))
        .map(file -> index.path().resolveSibling(file).normalize()).toList();
    List<Source> pages = DOCUMENTS.stream()
        .filter(document -> document.name().startsWith("docs/") && !document.name().equals(INDEX)).toList();
    assertThat(pages).isNotEmpty();
    assertThat(pages.stream().filter(page -> !listed.contains(page.path())).map(Source::name))
        .as("pages that %s does not link to", INDEX).isEmpty();
  }

  /** Counts as {@code wc -w} does. To make room, remove repetition or generate a table from the code. */
  @Test
  void theHandWrittenManualKeepsItsWordBudget() {
    long words = DOCUMENTS.stream().filter(document -> isHandWrittenManual(document.name()))
        .flatMap(document -> document.lines().stream())
        .mapToLong(line -> WORD.matcher(line).results().count()).sum();
    assertThat(words).as("words in README.md, ARCHITECTURE.md and docs/, without docs/generated")
        .isBetween(1L, WORD_BUDGET);
  }

  private static boolean isHandWrittenManual(String name) {
    return name.equals("README.md") || name.equals("ARCHITECTURE.md")
        || (name.startsWith("docs/") && !name.startsWith("docs/generated/"));
  }

  private static Source document(String name) {
    return DOCUMENTS.stream().filter(document -> document.name().equals(name)).findFirst().orElseThrow();
  }

  private static boolean leadsSomewhere(Source document, String target) {
    if (target.matches("(https?|mailto|redis|pika):.*")) {
      return true;
    }
    int hash = target.indexOf('#');
    String file = hash < 0 ? target : target.substring(0, hash);
    Path path = file.isEmpty() ? document.path() : document.path().resolveSibling(file).normalize();
    if (!Files.exists(path)) {
      return false;
    }
    return hash < 0 || !path.toString().endsWith(".md") || anchors(path).contains(target.substring(hash + 1));
  }

  private static List<String> anchors(Path path) {
    return DOCUMENTS.stream().filter(document -> document.path().equals(path))
        .flatMap(document -> proseOf(document).stream()).filter(line -> line.startsWith("#"))
        .map(DocsTest::anchor).toList();
  }

  /** How GitHub names a heading: lower case, blanks to hyphens, punctuation gone. */
  private static String anchor(String heading) {
    return heading.replaceFirst("^#+\\s*", "").toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "")
        .replace(' ', '-');
  }

  /** Lines outside fenced code and without inline code, where brackets mean something else. */
  private static List<String> proseOf(Source document) {
    List<String> prose = new ArrayList<>();
    boolean code = false;
    for (String line : document.lines()) {
      if (line.strip().startsWith("```")) {
        code = !code;
      } else if (!code) {
        prose.add(line.startsWith("#") ? line : line.replaceAll("`[^`]*`", "code"));
      }
    }
    return prose;
  }
}
