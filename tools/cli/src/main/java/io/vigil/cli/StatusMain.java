package io.vigil.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.admin.doctor.Doctor;
import io.vigil.admin.doctor.Status;
import io.vigil.admin.tool.CliExit;
import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.admin.tool.Environment;
import io.vigil.admin.tool.Options;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SystemErrors;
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

  private static final Options.Syntax SYNTAX =
      new Options.Syntax(
          "--json|" + ConnectionOptions.FLAGS,
          ConnectionOptions.VALUED,
          "",
          false,
          word -> "It has no option '" + word + "'. Name the node with -h and -p, -s or -u.");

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
    List<String> words = arguments.stream().map(word -> new String(word, UTF_8)).toList();
    if (words.contains("--help") || words.equals(List.of("-h"))) {
      out.print(USAGE);
      return 0;
    }
    try {
      Options options = new Options(SYNTAX, arguments);
      ConnectionOptions node = ConnectionOptions.of(options);
      Map<String, String> environment = ConnectionOptions.withValkeyNames(variables);
      node.choosePassword(environment, in, Environment.isInputTerminal(), err);
      Status status = Doctor.status(node.address(), node.access(environment));
      out.print(options.has("--json") ? status.json() + "\n" : status.text());
      return status.exitCode();
    } catch (CliExit e) {
      err.println("vigil status: " + e.getMessage());
    } catch (IOException e) {
      err.println("vigil status: " + SystemErrors.reason(e));
    }
    return Status.UNKNOWN;
  }
}
