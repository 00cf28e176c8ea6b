package io.vigil.cli;

import io.vigil.admin.tool.CliExit;
import io.vigil.cli.cluster.ClusterOptions;
import io.vigil.core.base.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * Reads redis-cli's command line into {@link CliOptions}. The first word that is no option starts
 * the command.
 */
final class OptionsParser {
  /**
   * Options of redis-cli that have no counterpart here: named as such, so that nobody looks for a
   * typing error.
   */
  private static final Set<String> KNOWN_BUT_MISSING =
      Set.of("--lru-test", "--ldb", "--ldb-sync-mode", "-4", "-6", "--keystats", "--vset-recall");

  private final List<byte[]> arguments;
  private final CliOptions options = new CliOptions();
  private int at;

  private OptionsParser(List<byte[]> arguments) {
    this.arguments = arguments;
  }

  /**
   * Reads the whole command line.
   *
   * @param isTerminal whether the replies go to a terminal, which decides the format if no option
   *     does
   * @throws CliExit if an option is unknown or wrong; its message says which
   */
  static CliOptions parse(List<byte[]> arguments, boolean isTerminal) {
    return new OptionsParser(arguments).parse(isTerminal);
  }

  private CliOptions parse(boolean isTerminal) {
    if (!isTerminal) {
      options.output = CliOptions.Output.RAW;
      options.showPushes = false;
    }
    while (at < arguments.size()) {
      String word = textAt(at);
      if (word.startsWith("--cluster")
          || options.mode == CliOptions.Mode.CLUSTER && isPlain(word)) {
        clusterWords(word);
        continue;
      }
      if (isPlain(word)) {
        break;
      }
      boolean hasValue = at + 1 < arguments.size();
      if (!flag(word, hasValue) && !(hasValue && option(word))) {
        throw unrecognized(word);
      }
      at++;
      if (options.mode == CliOptions.Mode.HELP || options.mode == CliOptions.Mode.VERSION) {
        return options;
      }
    }
    options.command = arguments.subList(at, arguments.size());
    checkTogether();
    return options;
  }

  private static boolean isPlain(String word) {
    return !word.startsWith("-");
  }

  /** Options of {@code --cluster}, and the words after it that are none. */
  private void clusterWords(String word) {
    if (options.cluster == null) {
      options.cluster = new ClusterOptions();
    }
    int last = options.cluster.read(arguments, at);
    if (last == ClusterOptions.UNKNOWN) {
      throw word.equals("--cluster")
          ? new CliExit(1, Usage.TEXT.stripTrailing())
          : unrecognized(word);
    }
    if (options.cluster.hasCommand()) {
      options.mode = CliOptions.Mode.CLUSTER;
    }
    at = last + 1;
  }

  /** Options without a value, and {@code -h} which asks for help where no host follows. */
  private boolean flag(String word, boolean hasValue) {
    switch (word) {
      case "-h" -> {
        if (hasValue) {
          return false;
        }
        options.mode = CliOptions.Mode.HELP;
      }
      case "--help" -> options.mode = CliOptions.Mode.HELP;
      case "-v", "--version" -> options.mode = CliOptions.Mode.VERSION;
      case "-x" -> options.lastArgumentFromStdin = true;
      case "-e" -> options.failOnError = true;
      case "-2" -> options.resp2 = true;
      case "-3" -> options.resp3 = CliOptions.Resp3.REQUIRED;
      case "--raw" -> options.output = CliOptions.Output.RAW;
      case "--no-raw" -> options.output = CliOptions.Output.STANDARD;
      case "--csv" -> options.output = CliOptions.Output.CSV;
      case "--json" -> json(CliOptions.Output.JSON);
      case "--quoted-json" -> json(CliOptions.Output.QUOTED_JSON);
      case "--quoted-input" -> options.quotedInput = true;
      case "--scan" -> options.mode = CliOptions.Mode.SCAN;
      case "--bigkeys" -> options.mode = CliOptions.Mode.BIG_KEYS;
      case "--memkeys" -> memoryOfKeys(0);
      case "--hotkeys" -> options.mode = CliOptions.Mode.HOT_KEYS;
      case "--pipe" -> options.mode = CliOptions.Mode.PIPE;
      case "--pipe-no-multi" -> options.pipeWithoutMulti = true;
      case "--replica", "--slave" -> options.mode = CliOptions.Mode.REPLICA;
      case "--doctor" -> options.mode = CliOptions.Mode.DOCTOR;
      case "--verify" -> options.mode = CliOptions.Mode.VERIFY;
      case "--stat" -> options.mode = CliOptions.Mode.STATISTICS;
      case "--latency" -> options.mode = CliOptions.Mode.LATENCY;
      case "--latency-history" -> {
        options.mode = CliOptions.Mode.LATENCY;
        options.latencyHistory = true;
      }
      case "--latency-dist" -> options.mode = CliOptions.Mode.LATENCY_SPECTRUM;
      case "-c" -> options.followsRedirections = true;
      case "--verbose" -> options.verbose = true;
      default -> {
        return options.flag(word);
      }
    }
    return true;
  }

  private void json(CliOptions.Output output) {
    options.output = output;
    if (options.resp3 == CliOptions.Resp3.NO) {
      options.resp3 = CliOptions.Resp3.IF_POSSIBLE;
    }
  }

  private void memoryOfKeys(int samples) {
    options.mode = CliOptions.Mode.MEMORY_OF_KEYS;
    options.memorySamples = samples;
  }

  private boolean option(String word) {
    switch (word) {
      case "-n" -> options.database = (int) Numbers.leadingLong(value());
      case "-r" -> options.repeat = Numbers.leadingLong(value());
      case "-i" -> options.intervalMs = milliseconds(value());
      case "-X" -> options.stdinTag = bytes();
      case "-d" -> options.elementDelimiter = bytes();
      case "-D" -> options.replyDelimiter = bytes();
      case "--pattern" -> options.pattern = bytes();
      case "--count" -> options.scanCount = bytes();
      case "-t" -> options.connectTimeoutMs = timeoutMs(value());
      case "--quoted-pattern" -> {
        options.pattern = Quoting.unquote(bytes());
        if (options.pattern == null) {
          throw new CliExit(1, "Invalid quoted string specified for --quoted-pattern.");
        }
      }
      case "--rdb" -> {
        options.mode = CliOptions.Mode.DATA_FILE;
        options.file = value();
      }
      case "--functions-rdb" -> {
        options.mode = CliOptions.Mode.FUNCTIONS_FILE;
        options.file = value();
      }
      case "--eval" -> {
        options.mode = CliOptions.Mode.SCRIPT_FILE;
        options.file = value();
      }
      case "--intrinsic-latency" -> {
        options.mode = CliOptions.Mode.INTRINSIC_LATENCY;
        options.intrinsicLatencySeconds = (int) Numbers.leadingLong(value());
      }
      case "--memkeys-samples" -> memoryOfKeys((int) Numbers.leadingLong(value()));
      case "--pipe-timeout" -> options.pipeTimeoutSeconds = (int) Numbers.leadingLong(value());
      case "--show-pushes" -> showPushes(value());
      default -> {
        return options.option(word, bytes());
      }
    }
    return true;
  }

  private void showPushes(String value) {
    switch (value.isEmpty() ? ' ' : value.charAt(0)) {
      case 'y', 'Y' -> options.showPushes = true;
      case 'n', 'N' -> options.showPushes = false;
      default ->
          throw new CliExit(
              1, "Unknown --show-pushes value '" + value + "' (valid: '[y]es', '[n]o')");
    }
  }

  private void checkTogether() {
    if (options.resp2 && options.resp3 == CliOptions.Resp3.REQUIRED) {
      throw new CliExit(1, "Options -2 and -3 are mutually exclusive.");
    }
    if (options.lastArgumentFromStdin && options.stdinTag != null) {
      throw new CliExit(1, "Options -x and -X are mutually exclusive.");
    }
  }

  private CliExit unrecognized(String word) {
    if (KNOWN_BUT_MISSING.contains(word)) {
      return new CliExit(
          1, "The option '" + word + "' of redis-cli is not available in vigil-cli.");
    }
    return new CliExit(1, "Unrecognized option or bad number of args for: '" + word + "'");
  }

  private byte[] bytes() {
    return arguments.get(++at);
  }

  private String value() {
    return textAt(++at);
  }

  private String textAt(int index) {
    return new String(arguments.get(index), StandardCharsets.UTF_8);
  }

  private static int timeoutMs(String seconds) {
    if (!seconds.matches("\\d+\\.?\\d*|\\.\\d+")) {
      throw new CliExit(1, "Invalid connection timeout for -t.");
    }
    return (int) Math.ceil(Double.parseDouble(seconds) * 1000);
  }

  private static long milliseconds(String seconds) {
    try {
      return (long) (Double.parseDouble(seconds) * 1000);
    } catch (NumberFormatException e) {
      throw new CliExit(
          1, "Invalid interval '" + seconds + "' for -i: a number of seconds such as 0.5");
    }
  }
}
