package io.vigil.cli;

import io.vigil.admin.doctor.Doctor;
import io.vigil.admin.doctor.Status;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code vigil status}: takes vigil-cli's connection options and prints a {@link Status}. */
public final class StatusMain {
  private static final String USAGE =
      """
      Usage: vigil status [-h HOST] [-p PORT] [OPTION...]

      Shows the members of a group, a Sentinel deployment or a cluster, and whether it can
      lose a node now. Name any node, Sentinel or proxy; the default is 127.0.0.1:6379.

        -u URI, -s SOCKET        Instead of -h and -p
        -a PASSWORD, --askpass   Or set REDISCLI_AUTH; for Sentinels, VIGIL_SENTINEL_AUTH
        --user NAME              The ACL user
        --tls, --cacert FILE     And vigil-cli's other TLS options
        --json                   Print one JSON object

      Exit status: 0 it can lose a node, 1 it serves but cannot, 2 it is not serving,
      3 unknown, as after a wrong address or password.
      """;

  private StatusMain() {}

  public static void main(String[] args) {
    try {
      ProcessList.hide(args, Set.of("-a", "--pass", "-u")::contains, false);
    } catch (IOException e) {
      System.err.println("Warning: " + e.getMessage());
    }
    System.exit(
        run(SystemText.argumentBytes(args), System.getenv(), System.in, System.out, System.err));
  }

  /** Returns the exit status. */
  public static int run(
      List<byte[]> arguments,
      Map<String, String> variables,
      InputStream in,
      PrintStream out,
      PrintStream err) {
    try {
      CliOptions options = OptionsParser.parse(arguments, false);
      if (options.mode == CliOptions.Mode.HELP) {
        out.print(USAGE);
        return 0;
      }
      if (options.mode != CliOptions.Mode.COMMAND_OR_SHELL || !options.command.isEmpty()) {
        throw new CliExit(1, "It takes only options. Name the node with -h and -p, -s or -u.");
      }
      Map<String, String> environment = CliMain.withValkeyNames(variables);
      CliMain.choosePassword(options, environment, in, Environment.isInputTerminal(), err);
      Status status = Doctor.status(options.address(), DoctorMode.access(options, environment));
      out.print(options.isJson() ? status.json() + "\n" : status.text());
      return status.exitCode();
    } catch (CliExit e) {
      err.println("vigil status: " + e.getMessage());
    } catch (IOException e) {
      err.println("vigil status: " + Reasons.of(e));
    }
    return Status.UNKNOWN;
  }
}
