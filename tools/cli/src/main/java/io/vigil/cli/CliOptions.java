package io.vigil.cli;

import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.cli.cluster.ClusterOptions;
import java.util.List;

/**
 * What the command line asks for. Filled by {@link OptionsParser}; nobody changes it afterwards but
 * for the password asked at the prompt.
 */
final class CliOptions extends ConnectionOptions {
  /** How replies are shown. */
  enum Output {
    STANDARD,
    RAW,
    CSV,
    JSON,
    QUOTED_JSON
  }

  /** What is to be done. */
  enum Mode {
    COMMAND_OR_SHELL,
    HELP,
    VERSION,
    SCAN,
    BIG_KEYS,
    MEMORY_OF_KEYS,
    HOT_KEYS,
    PIPE,
    REPLICA,
    DATA_FILE,
    FUNCTIONS_FILE,
    SCRIPT_FILE,
    LATENCY,
    LATENCY_SPECTRUM,
    INTRINSIC_LATENCY,
    STATISTICS,
    DOCTOR,
    VERIFY,
    CLUSTER
  }

  /**
   * The protocol version to ask for: none, by {@code HELLO 3} if the server knows it, by {@code
   * HELLO 3} or not at all.
   */
  enum Resp3 {
    NO,
    IF_POSSIBLE,
    REQUIRED
  }

  Mode mode = Mode.COMMAND_OR_SHELL;
  Output output = Output.STANDARD;
  byte[] elementDelimiter = {'\n'};
  byte[] replyDelimiter = {'\n'};
  boolean showPushes = true;
  boolean resp2;
  Resp3 resp3 = Resp3.NO;
  long repeat = 1;
  long intervalMs;
  boolean lastArgumentFromStdin;
  byte[] stdinTag;
  boolean quotedInput;
  boolean failOnError;
  byte[] pattern;

  /** SCAN's COUNT, which the server checks; null for its default. */
  byte[] scanCount;

  /** 0 for no limit. */
  int connectTimeoutMs;

  /** How many elements of a key the server weighs; 0 leaves that to it. */
  int memorySamples;

  int pipeTimeoutSeconds = 30;

  /** Whether {@code --pipe} leaves out MULTI and EXEC. */
  boolean pipeWithoutMulti;

  /** Whether the latency is to be followed over time. */
  boolean latencyHistory;

  int intrinsicLatencySeconds;

  /** Whether to go where a node of a cluster says that a command belongs. */
  boolean followsRedirections;

  /** Whether the manager of clusters says more of what it does. */
  boolean verbose;

  /** What is said of {@code --cluster}; null if nothing is. */
  ClusterOptions cluster;

  /** Where data are written that a replica would get, or the script to run; null for none. */
  String file;

  /** The command and its arguments; empty for the shell. */
  List<byte[]> command = List.of();

  boolean isJson() {
    return output == Output.JSON || output == Output.QUOTED_JSON;
  }

  ReplyFormat format() {
    return switch (output) {
      case STANDARD -> new StandardFormat();
      case RAW -> new RawFormat(elementDelimiter, replyDelimiter);
      case CSV -> new CsvFormat();
      case JSON -> new JsonFormat(false);
      case QUOTED_JSON -> new JsonFormat(true);
    };
  }
}
