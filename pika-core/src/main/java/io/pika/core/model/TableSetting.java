package io.pika.core.model;

import io.pika.core.bytes.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of an attachment of kind {@link AttachmentKind#SETTING}.
 *
 * <pre>| version 1 | value, in UTF-8 |</pre>
 */
public final class TableSetting {
  private static final String VERSION = "\1";

  private TableSetting() {}

  public static Bytes encode(String value) {
    return Bytes.of(VERSION + value);
  }

  /** Empty if there is no setting, or a newer release wrote it. */
  public static Optional<String> decode(@Nullable Attachment stored) {
    return Optional.ofNullable(stored).map(each -> each.content().utf8())
        .filter(text -> text.startsWith(VERSION))
        .map(text -> text.substring(VERSION.length()));
  }
}
