package io.pika.cli.tenant;

import io.pika.core.settings.SettingType;
import java.math.BigDecimal;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the values of limits. Nothing is rounded down to 0, which means no limit. */
final class Amounts {
  private Amounts() {}

  static final class Count implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (!text.matches("\\d{1,18}")) {
        throw invalid(text, "a whole number");
      }
      return Long.valueOf(text);
    }
  }

  static final class Size implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return SettingType.BYTES.parse().apply(text);
      } catch (IllegalArgumentException _) {
        throw invalid(text, SettingType.BYTES.allowed());
      }
    }
  }

  static final class Cents implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (!text.matches("\\d{1,15}(\\.\\d{1,2})?")) {
        throw invalid(text, "an amount such as 25 or 25.50");
      }
      return new BigDecimal(text).movePointRight(2).longValueExact();
    }
  }

  private static TypeConversionException invalid(String text, String expected) {
    return new TypeConversionException("'" + text + "' is not " + expected + " (0 removes the limit)");
  }
}
