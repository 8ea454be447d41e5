package io.pika.core.settings;

import io.pika.core.text.UserText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.dataformat.yaml.YAMLFactory;

/**
 * Reads a settings file: YAML, one flat mapping of names to scalars or lists of scalars. Scalars are taken as they
 * are written, so {@code 010} stays {@code 010} and {@code no} stays {@code no}.
 */
final class SettingsFile {
  /** @param line from 1 */
  record Line(String name, String value, int line) {}

  /** A name whose colon is followed by a tab or directly by the value. YAML wants a space there. */
  private static final Pattern NAME = Pattern.compile("^([A-Za-z][\\w-]*)[ \\t]*:[ \\t]*");
  /** The syntax of redis.conf or of a properties file. YAML would blame the following line. */
  private static final Pattern WITHOUT_COLON = Pattern.compile("([A-Za-z][\\w-]*)(\\s*=|\\s+[^:\\s]).*");

  private final Path file;
  private final List<Line> lines = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private SettingsFile(Path file) {
    this.file = file;
  }

  static List<Line> read(Path file) throws SettingsException {
    SettingsFile reader = new SettingsFile(file);
    try {
      reader.parse(reader.normalize(UserText.read(file)));
    } catch (NoSuchFileException missing) {
      throw new SettingsException(List.of("there is no settings file " + file));
    } catch (IOException trouble) {
      throw new SettingsException(
          List.of("cannot read the settings file " + file + ": " + trouble.getMessage()));
    } catch (JacksonException noYaml) {
      TokenStreamLocation at = noYaml.getLocation();
      throw new SettingsException(List.of(file + (at == null ? "" : ":" + at.getLineNr()) + ": invalid YAML: "
          + cause(noYaml.getOriginalMessage())));
    }
    if (!reader.problems.isEmpty()) {
      throw new SettingsException(reader.problems);
    }
    return reader.lines;
  }

  /** Repairs what has only one meaning and reports what has none. Line numbers stay the same. */
  private String normalize(String text) throws SettingsException {
    StringBuilder yaml = new StringBuilder();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      Matcher withoutColon = WITHOUT_COLON.matcher(line);
      if (line.indexOf(0) >= 0) {
        refuse(number, "this line contains a zero byte; save the file as UTF-8");
        break;
      } else if (withoutColon.matches()) {
        refuse(number, "a colon is missing; write \"" + withoutColon.group(1) + ": value\"");
      } else if (!line.strip().startsWith("#")) {
        yaml.append(NAME.matcher(line.stripTrailing()).replaceFirst("$1: "));
      }
      yaml.append('\n');
    }
    if (!problems.isEmpty()) {
      throw new SettingsException(problems);
    }
    return yaml.toString();
  }

  private void parse(String text) {
    try (JsonParser parser = new YAMLFactory().createParser(ObjectReadContext.empty(), text)) {
      JsonToken first = parser.nextToken();
      if (first == null || first == JsonToken.VALUE_NULL) {
        return; // nothing but comments
      }
      if (first != JsonToken.START_OBJECT) {
        refuse(1, "write settings as \"name: value\", one per line");
        return;
      }
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        entry(parser);
      }
    }
  }

  private void entry(JsonParser parser) {
    String name = parser.getString();
    int line = parser.currentTokenLocation().getLineNr();
    JsonToken token = parser.nextToken();
    if (token == JsonToken.START_OBJECT) {
      refuse(line, name + " has nested settings; write each setting on one line, without nesting");
      parser.skipChildren();
    } else if (token == JsonToken.VALUE_NULL) {
      refuse(line, name + " has no value; write \"\" for an empty one, or put # before the line");
    } else if (token == JsonToken.START_ARRAY) {
      StringJoiner values = new StringJoiner(",");
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        if (parser.currentToken().isStructStart()) {
          refuse(line, name + " must be a list of plain values");
          parser.skipChildren();
        } else {
          values.add(parser.getString());
        }
      }
      add(new Line(name, values.toString(), line));
    } else {
      add(new Line(name, parser.getString(), line));
    }
  }

  private void add(Line line) {
    if (line.value().indexOf(UserText.UNDECODABLE) >= 0) {
      refuse(line.line(), "the value of " + line.name() + " is not UTF-8; save the file as UTF-8");
    }
    lines.add(line);
  }

  private void refuse(int line, String problem) {
    problems.add(file + ":" + line + ": " + problem);
  }

  /** The parser's message without its indented excerpts of the file, which may show a secret. */
  private static String cause(String message) {
    return message.lines().filter(line -> !line.isBlank() && !line.startsWith(" "))
        .collect(Collectors.joining(": "));
  }
}
