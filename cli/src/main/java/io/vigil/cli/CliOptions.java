package io.vigil.cli;

import io.vigil.admin.client.Address;
import io.vigil.cli.cluster.ClusterOptions;
import io.vigil.core.env.TlsOptions;
import io.vigil.transport.TlsClient;
import java.io.IOException;
import java.util.List;

/**
 * What the command line asks for. Filled by {@link OptionsParser}; nobody changes it afterwards but
 * for the password asked at the prompt.
 */
final class CliOptions {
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
  String host = "127.0.0.1";
  int port = 6379;
  String socketPath;
  int database;
  String user;
  byte[] password;
  boolean askPassword;
  boolean warnAboutPassword = true;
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

  /** How many elements of a key the server weighs; 0 leaves that to it. */
  int memorySamples;

  int pipeTimeoutSeconds = 30;

  /** Whether the latency is to be followed over time. */
  boolean latencyHistory;

  int intrinsicLatencySeconds;

  boolean tls;

  /** What {@code --tls} goes by, as {@link TlsClient.Options} tells it; null where not given. */
  String serverName;

  String authorityFile;
  String authorityDirectory;
  boolean trustsAnybody;
  String certificateFile;
  String keyFile;
  String tlsCiphers;
  String tlsCipherSuites;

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

  Address address() {
    return socketPath != null ? new Address.Unix(socketPath) : new Address.Tcp(host, port);
  }

  /**
   * What connections are made over TLS with, null for none. It reads the files.
   *
   * @throws IOException saying what cannot be used
   */
  TlsClient tlsClient() throws IOException {
    return tls ? tlsClient(trustsAnybody) : null;
  }

  /** A client that accepts any certificate, in order to read it. */
  TlsClient certificateInspector() throws IOException {
    return tlsClient(true);
  }

  private TlsClient tlsClient(boolean insecure) throws IOException {
    if ((certificateFile == null) != (keyFile == null)) {
      throw new IOException("Client cert and key must both be specified or skipped");
    }
    return new TlsClient(
        new TlsClient.Options(
            keyFile == null ? null : new TlsOptions.KeyPair(certificateFile, keyFile, null),
            authorityFile,
            authorityDirectory,
            insecure,
            serverName,
            tlsCiphers,
            tlsCipherSuites));
  }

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
