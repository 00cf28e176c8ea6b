package io.vigil.core.config;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import java.util.List;
import java.util.OptionalLong;

/** A directive that is an integer: plain, a size in bytes, a size or a percentage, or octal. */
public final class NumberDirective extends Directive {
  /** How the number is spelled. */
  enum Form {
    INTEGER,
    /** An integer with the error messages of the Bloom module. */
    MODULE_INTEGER,
    /** Bytes, with a unit: {@code 64mb}. */
    MEMORY,
    /** Bytes, written without a unit, since only some servers accept one. */
    PLAIN_MEMORY,
    /** Bytes, or a percentage such as {@code 5%}, which is kept negative. */
    MEMORY_OR_PERCENT,
    OCTAL
  }

  private static final String AUTO = "auto";

  private final Form form;
  private final long low;
  private final long high;
  private final boolean unsigned;
  private long initial;
  private long least = Long.MIN_VALUE;
  private long most = Long.MAX_VALUE;
  private long value;
  private boolean automatic;

  /** Whether it has ever been automatic, so that no value can stand for the default. */
  private boolean lacksDefault;

  private boolean acceptsAuto;

  private record Automatic(long value) {}

  NumberDirective(String name, Form form, boolean unsigned, long low, long high, long initial) {
    super(name);
    this.form = form;
    this.unsigned = unsigned;
    this.low = low;
    this.high = high;
    this.initial = initial;
    this.value = initial;
  }

  /** Values beyond are taken but mean the nearest one within. */
  NumberDirective clamped(long lowest, long highest) {
    least = lowest;
    most = highest;
    return this;
  }

  public long get() {
    return value;
  }

  /** The value as an int; for directives whose range allows no more. */
  public int getInt() {
    return Math.toIntExact(value);
  }

  /** Changes the default, and with it the value unless one was configured. */
  public void defaultTo(long newDefault) {
    initial = newDefault;
    if (!isAssigned()) {
      value = newDefault;
    }
  }

  /** Leaves the value to the node, which {@link #adjust}s it, until one is configured. */
  void automate() {
    automatic = !isAssigned();
    lacksDefault = true;
  }

  /** Makes {@code auto} a value, and the default. The number is then the initial one. */
  NumberDirective orAuto() {
    acceptsAuto = true;
    automate();
    return this;
  }

  public boolean isAutomatic() {
    return automatic;
  }

  /** Sets the value without any check: for what a node adjusts itself. */
  public void adjust(long adjusted) {
    value = adjusted;
  }

  @Override
  public String text() {
    if (acceptsAuto && automatic) {
      return AUTO;
    }
    return switch (form) {
      case INTEGER, MODULE_INTEGER, PLAIN_MEMORY -> Long.toString(value);
      case MEMORY -> bound(value);
      case MEMORY_OR_PERCENT -> value < 0 ? -value + "%" : Long.toString(value);
      case OCTAL -> Long.toOctalString(value);
    };
  }

  @Override
  String allowedValues() {
    if (form == Form.MEMORY_OR_PERCENT) {
      return "size or percentage";
    }
    long top = Math.min(unsigned && high < 0 ? Long.MAX_VALUE : high, most);
    return (acceptsAuto ? AUTO + ", or " : "")
        + readable(Math.max(low, least))
        + (top == Long.MAX_VALUE ? " or more" : " to " + readable(top));
  }

  /** Formats a value as a configuration file would, with a unit where one fits. */
  String readable(long number) {
    return form == Form.MEMORY && number >= 0 ? inUnits(number) : bound(number);
  }

  @Override
  String assign(List<String> words) {
    String error = assign(words.get(0));
    return error != null && hasOwnErrors()
        ? DurationUnit.explain(error, name(), words.get(0))
        : error;
  }

  /** For the directives of Redis, CONFIG SET has to fail with its texts. */
  boolean hasOwnErrors() {
    return name().startsWith("vigil-");
  }

  private String assign(String word) {
    if (acceptsAuto && word.equalsIgnoreCase(AUTO)) {
      value = initial;
      automatic = true;
      return null;
    }
    OptionalLong parsed = parse(word);
    if (parsed.isEmpty()) {
      return switch (form) {
        case INTEGER -> "argument couldn't be parsed into an integer";
        case MODULE_INTEGER -> "Invalid value for `" + name() + "`";
        case MEMORY, PLAIN_MEMORY -> "argument must be a memory value";
        case MEMORY_OR_PERCENT -> "argument must be a memory or percent value";
        case OCTAL -> "argument couldn't be parsed as an octal number";
      };
    }
    String error = range(parsed.getAsLong());
    if (error == null) {
      value = Arithmetic.clamp(parsed.getAsLong(), least, most);
      markAssigned();
      automatic = false;
    }
    return error;
  }

  private OptionalLong parse(String text) {
    return switch (form) {
      case INTEGER, MODULE_INTEGER -> Numbers.parseLong(text);
      case MEMORY, PLAIN_MEMORY ->
          low < 0 && text.startsWith("-") ? Numbers.parseLong(text) : Numbers.parseBytes(text);
      case MEMORY_OR_PERCENT -> {
        OptionalLong bytes = Numbers.parseBytes(text);
        yield bytes.isPresent() ? bytes : percent(text);
      }
      case OCTAL -> CStyle.parseLong(text, 8);
    };
  }

  private static OptionalLong percent(String text) {
    if (text.length() < 2 || !text.endsWith("%")) {
      return OptionalLong.empty();
    }
    OptionalLong percent = Numbers.parseLong(text.substring(0, text.length() - 1));
    return percent.isPresent() && percent.getAsLong() >= 0
        ? OptionalLong.of(-percent.getAsLong())
        : OptionalLong.empty();
  }

  private String range(long candidate) {
    if (form == Form.MEMORY_OR_PERCENT && candidate < 0) {
      return candidate < low ? "percentage argument must be less or equal to " + -low : null;
    }
    boolean inside =
        unsigned
            ? Long.compareUnsigned(candidate, low) >= 0
                && Long.compareUnsigned(candidate, high) <= 0
            : candidate >= low && candidate <= high;
    if (!inside && form == Form.MODULE_INTEGER) {
      return "Value for `" + name() + "` must be in the range [" + low + ", " + high + "]";
    }
    return inside
        ? null
        : "argument must be between " + bound(low) + " and " + bound(high) + " inclusive";
  }

  private String bound(long limit) {
    if (form == Form.OCTAL) {
      return Long.toOctalString(limit);
    }
    return unsigned ? Long.toUnsignedString(limit) : Long.toString(limit);
  }

  @Override
  Object memento() {
    return automatic ? new Automatic(value) : Long.valueOf(value);
  }

  @Override
  void restore(Object memento) {
    automatic = memento instanceof Automatic;
    value = memento instanceof Automatic(long chosen) ? chosen : (long) memento;
  }

  @Override
  void rewrite(ConfigFile file) {
    if (automatic) {
      file.processed(name());
      return;
    }
    boolean inUnits =
        (form == Form.MEMORY || form == Form.MEMORY_OR_PERCENT) && (unsigned || value >= 0);
    file.put(
        name(),
        name() + " " + (inUnits ? inUnits(value) : text()),
        lacksDefault || value != initial || isAssignedToEffect());
  }

  /** An unsigned number of bytes in the largest unit that divides them. */
  static String inUnits(long bytes) {
    if (bytes != 0 && bytes % (1L << 30) == 0) {
      return (bytes >>> 30) + "gb";
    }
    if (bytes != 0 && bytes % (1L << 20) == 0) {
      return (bytes >>> 20) + "mb";
    }
    if (bytes != 0 && bytes % (1L << 10) == 0) {
      return (bytes >>> 10) + "kb";
    }
    return Long.toUnsignedString(bytes);
  }
}
