package io.vigil.core.persist.store;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotTags;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the keys in which a slot migration stages a large value for {@link RestorePartsCommand}.
 * They are in the value's slot, and end in the start of its key, for error messages.
 */
public final class TemporaryParts {
  private static final int KEY_BYTES = 100;
  private static final int ID_DIGITS = 16;
  private static final Pattern PREFIX =
      Pattern.compile("\\{....\\}vigil-part:[0-9a-f]{" + ID_DIGITS + "}:\\d+:");

  private TemporaryParts() {}

  /** {@code moveId} is random, and has at least 16 hexadecimal digits. */
  public static byte[] name(byte[] key, String moveId, int index) {
    String name =
        ("{" + SlotTags.of(KeySlot.of(key, 0, key.length)) + "}")
            + ("vigil-part:" + moveId.substring(0, ID_DIGITS) + ":" + index + ":")
            + new String(key, 0, Math.min(key.length, KEY_BYTES), StandardCharsets.ISO_8859_1);
    return name.getBytes(StandardCharsets.ISO_8859_1);
  }

  static boolean isPart(String name) {
    return PREFIX.matcher(name).lookingAt();
  }

  /** The key that a part belongs to; any other name is returned as it is. */
  public static String keyOf(String name) {
    Matcher prefix = PREFIX.matcher(name);
    return prefix.lookingAt() ? name.substring(prefix.end()) : name;
  }
}
