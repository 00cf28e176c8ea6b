package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.CliExit;
import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.admin.tool.Environment;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SystemErrors;
import io.vigil.transport.SystemText;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The command line client. It takes redis-cli's options, prints what redis-cli prints and exits as
 * redis-cli exits; what it leaves out it names.
 *
 * <pre>
 *   command line -> OptionsParser -> CliOptions -> one command | Shell | ScanMode | KeySurvey | PipeMode | ReplicaMode | ClusterMode
 *                                                        \          |
 *                                                         CliSession: connection, state, showing of replies
 *                                                             |               |
 *                                                      client.RedisConnection  ReplyFormat
 * </pre>
 *
 * A one-shot command is mostly the start of a JVM, so this path loads as few classes as it can: no
 * regular expressions, no format strings, no pattern switches, no line editor.
 */
public final class CliMain {
  /** As a shell shows a program that SIGPIPE has ended, which the JVM ignores. */
  private static final int READER_IS_GONE = 141;

  private final List<byte[]> arguments;
  private final Map<String, String> environment;
  private final InputStream in;
  private final OutputStream out;
  private final PrintStream err;
  private final boolean inputIsTerminal;
  private final boolean outputIsTerminal;
  private boolean sentOneCommand;

  CliMain(
      List<byte[]> arguments,
      Map<String, String> environment,
      InputStream in,
      OutputStream out,
      PrintStream err,
      boolean inputIsTerminal,
      boolean outputIsTerminal) {
    this.arguments = arguments;
    this.environment = ConnectionOptions.withValkeyNames(environment);
    this.in = in;
    this.out = out;
    this.err = err;
    this.inputIsTerminal = inputIsTerminal;
    this.outputIsTerminal = outputIsTerminal;
  }

  /** Runs the tool on the process's own streams and ends the process. */
  public static void main(String[] args) {
    PrintStream err =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    Optional<String> warning =
        ProcessList.hide(
            args, Set.of("-a", "--pass", "-u", "--cluster-from-pass")::contains, false);
    // Scripts pass this option to keep the error stream empty.
    if (warning.isPresent() && !List.of(args).contains("--no-auth-warning")) {
      err.println("Warning: " + warning.get());
    }
    boolean outputIsTerminal = Environment.isOutputTerminal() || System.getenv("FAKETTY") != null;
    CliMain main =
        new CliMain(
            SystemText.argumentBytes(args),
            System.getenv(),
            new BufferedInputStream(new FileInputStream(FileDescriptor.in)),
            new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)),
            err,
            Environment.isInputTerminal(),
            outputIsTerminal);
    int code = main.run();
    if (main.sentOneCommand) {
      // It needs no shutdown hook, and exit would open every jar to look for a logger.
      Runtime.getRuntime().halt(code);
    }
    System.exit(code);
  }

  /** Does what the arguments say and returns the exit code. */
  int run() {
    try {
      int code = dispatch(OptionsParser.parse(arguments, outputIsTerminal));
      out.flush();
      return code;
    } catch (CliExit exit) {
      if (exit.getMessage() != null) {
        err.println(exit.getMessage());
      }
      return exit.code();
    } catch (IOException e) {
      if (SystemErrors.isBrokenPipe(e)) {
        return READER_IS_GONE;
      }
      err.println("Error: " + CliSession.reason(e));
      return 1;
    }
  }

  private int dispatch(CliOptions options) throws IOException {
    switch (options.mode) {
      case HELP -> {
        out.write(Usage.TEXT.getBytes(StandardCharsets.UTF_8));
        return 0;
      }
      case VERSION -> {
        out.write((Usage.version() + "\n").getBytes(StandardCharsets.UTF_8));
        return 0;
      }
      default -> {}
    }
    options.choosePassword(environment, in, inputIsTerminal, err);
    boolean isShell = options.mode == CliOptions.Mode.COMMAND_OR_SHELL && options.command.isEmpty();
    CliSession session = new CliSession(options, out, err, isShell);
    return switch (options.mode) {
      case SCAN -> {
        connectOrExit(session);
        yield new ScanMode(options, session.connection(), out).run();
      }
      case BIG_KEYS, MEMORY_OF_KEYS, HOT_KEYS -> {
        connectOrExit(session);
        yield surveyKeys(options, session.connection());
      }
      case PIPE -> {
        connectOrExit(session);
        yield new PipeMode(options, session.connection(), in, out, err).run();
      }
      case REPLICA -> {
        connectOrExit(session);
        yield new ReplicaMode(options, session, out, err).showStream();
      }
      case DATA_FILE, FUNCTIONS_FILE -> {
        connectOrExit(session);
        yield new ReplicaMode(options, session, out, err).writeFile();
      }
      case LATENCY, LATENCY_SPECTRUM, STATISTICS -> {
        connectOrExit(session);
        yield watch(options, session);
      }
      case INTRINSIC_LATENCY -> {
        int seconds = options.intrinsicLatencySeconds;
        try (Interrupts interrupts = Interrupts.ofProcess()) {
          yield new IntrinsicLatency(seconds, out, Timing.SYSTEM, interrupts).run();
        }
      }
      case CLUSTER -> {
        addInput(options.cluster.arguments(), options);
        yield new ClusterMode(options, environment, in, out, err).run(inputIsTerminal);
      }
      case DOCTOR -> DoctorMode.run(options, environment, out);
      case VERIFY -> DoctorMode.verify(options, environment, out, err);
      case SCRIPT_FILE -> issue(options, session, ScriptFile.call(options));
      default -> isShell ? shell(session) : oneShot(options, session);
    };
  }

  private static int watch(CliOptions options, CliSession session) throws IOException {
    return switch (options.mode) {
      case LATENCY -> new LatencyMode(options, session, Timing.SYSTEM).run();
      case LATENCY_SPECTRUM -> new LatencySpectrum(options, session, Timing.SYSTEM).run();
      default -> new StatMode(options, session, Timing.SYSTEM).run();
    };
  }

  private static void connectOrExit(CliSession session) {
    if (!session.connect(false)) {
      throw new CliExit(1, null);
    }
  }

  private int surveyKeys(CliOptions options, RedisConnection connection) throws IOException {
    try (Interrupts interrupts = Interrupts.ofProcess()) {
      KeySurvey survey =
          options.mode == CliOptions.Mode.HOT_KEYS
              ? new HotKeys(options, connection, out, err, interrupts)
              : new BigKeys(options, connection, out, err, interrupts);
      return survey.run();
    }
  }

  private int shell(CliSession session) throws IOException {
    session.connect(false);
    new Shell(session, in, inputIsTerminal, environment).run();
    return 0;
  }

  private int oneShot(CliOptions options, CliSession session) throws IOException {
    List<byte[]> command = new ArrayList<>(options.command.size() + 1);
    for (byte[] argument : options.command) {
      byte[] word = options.quotedInput ? Quoting.unquote(argument) : argument;
      if (word == null) {
        session.print("Invalid quoted string\n");
        return 1;
      }
      command.add(word);
    }
    addInput(command, options);
    sentOneCommand = !options.askPassword;
    return issue(options, session, command);
  }

  /** Puts standard input where the options say that it belongs among the arguments. */
  private void addInput(List<byte[]> command, CliOptions options) throws IOException {
    if (options.lastArgumentFromStdin) {
      command.add(in.readAllBytes());
    } else if (options.stdinTag != null) {
      replaceTag(command, options.stdinTag);
    }
  }

  private static int issue(CliOptions options, CliSession session, List<byte[]> command)
      throws IOException {
    session.connect(true);
    boolean done = session.issue(command, options.repeat);
    session.disconnect();
    return done ? 0 : 1;
  }

  private void replaceTag(List<byte[]> command, byte[] tag) throws IOException {
    for (int i = 0; i < command.size(); i++) {
      if (java.util.Arrays.equals(command.get(i), tag)) {
        command.set(i, in.readAllBytes());
        return;
      }
    }
    throw new CliExit(1, "Using -X option but stdin tag not match.");
  }
}
