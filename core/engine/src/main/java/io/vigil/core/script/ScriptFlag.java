package io.vigil.core.script;

import java.util.ArrayList;
import java.util.List;

/** What a script says of itself, by the names of Redis. */
enum ScriptFlag {
  NO_WRITES("no-writes"),
  ALLOW_OOM("allow-oom"),
  ALLOW_STALE("allow-stale"),
  NO_CLUSTER("no-cluster"),
  ALLOW_CROSS_SLOT("allow-cross-slot-keys");

  private final String text;

  ScriptFlag(String text) {
    this.text = text;
  }

  private int mask() {
    return 1 << ordinal();
  }

  /**
   * A set of flags.
   *
   * @param declared false for a script without a first line that says what it does: it is judged
   *     command by command
   */
  record Set(boolean declared, int mask) {
    static final Set UNDECLARED = new Set(false, 0);
    static final Set NONE = new Set(true, 0);

    boolean has(ScriptFlag flag) {
      return (mask & flag.mask()) != 0;
    }

    Set with(ScriptFlag flag) {
      return new Set(declared, mask | flag.mask());
    }

    /** The names of the flags, in the order in which Redis lists them. */
    List<String> names() {
      List<String> names = new ArrayList<>();
      for (ScriptFlag flag : ScriptFlag.values()) {
        if (has(flag)) {
          names.add(flag.text);
        }
      }
      return names;
    }
  }

  /** The flag of a name, or null. */
  static ScriptFlag named(String name) {
    for (ScriptFlag flag : values()) {
      if (flag.text.equals(name)) {
        return flag;
      }
    }
    return null;
  }
}
