package io.vigil.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Access;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** {@code vigil status}: takes vigil-cli's connection options and prints a {@link Status}. */
public final class StatusMain {
  private static final String USAGE =
      """
      Usage: vigil status [-h HOST,...] [-p PORT] [OPTION...]

      Shows the members of a group, a Sentinel deployment or a cluster, and whether it can
      lose a node now. Name any node, Sentinel or proxy; the default is 127.0.0.1:6379.

        -u URI, -s SOCKET        Instead of -h and -p
        -a PASSWORD, --askpass   Or set REDISCLI_AUTH; for Sentinels, VIGIL_SENTINEL_AUTH
        --user NAME              The ACL user
        --tls, --cacert FILE     And vigil-cli's other TLS options
        --json                   Print one JSON object
        --wait [SECONDS]         Repeat until it can lose a node; give up after 600 s

      Exit status: 0 it can lose a node, 1 it serves but cannot, 2 it is not serving,
      3 unknown, as after a wrong address or password.
      """;

  private static final Options.Syntax SYNTAX =
      new Options.Syntax(
          "--json|" + ConnectionOptions.FLAGS,
          "--wait|" + ConnectionOptions.VALUED,
          "",
          false,
          word -> "It has no option '" + word + "'. Name the node with -h and -p, -s or -u.");

  private static final int DEFAULT_WAIT_SECONDS = 600;
  private static final long POLL_MS = 500;

  private StatusMain() {}

  public static void main(String[] args) {
    ProcessList.hide(args, Set.of("-a", "--pass", "-u")::contains, false)
        .ifPresent(text -> System.err.println("Warning: " + text));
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
      Options options = new Options(SYNTAX, withWaitLimit(arguments, words));
      int waitSeconds = options.number("--wait", 0, Integer.MAX_VALUE, 0);
      ConnectionOptions node = ConnectionOptions.of(options);
      Map<String, String> environment = ConnectionOptions.withValkeyNames(variables);
      node.choosePassword(environment, in, Environment.isInputTerminal(), err);
      Status status = await(node.address(), node.access(environment), waitSeconds, err);
      out.print(options.has("--json") ? status.json() + "\n" : status.text());
      return status.exitCode();
    } catch (CliExit e) {
      err.println("vigil status: " + e.getMessage());
    } catch (IOException e) {
      err.println("vigil status: " + SystemErrors.describe(e));
    }
    return Status.UNKNOWN;
  }

  /** {@link Options} has no optional values. */
  private static List<byte[]> withWaitLimit(List<byte[]> arguments, List<String> words) {
    List<byte[]> complete = new ArrayList<>(arguments);
    int next = words.indexOf("--wait") + 1;
    if (next > 0 && (next == words.size() || words.get(next).matches("-\\D.*"))) {
      complete.add(next, Integer.toString(DEFAULT_WAIT_SECONDS).getBytes(UTF_8));
    }
    return complete;
  }

  /** Returns the first good status, or the last one. Meanwhile it prints each new reason. */
  private static Status await(Address seed, Access access, int seconds, PrintStream err)
      throws IOException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    String shown = "";
    Status status = Doctor.status(seed, access);
    while (status.exitCode() != 0 && System.nanoTime() - endNanos < 0) {
      if (!status.reasons().equals(shown)) {
        shown = status.reasons();
        shown.lines().forEach(line -> err.println("Waiting: " + line));
      }
      Pause.forMs(POLL_MS);
      status = Doctor.status(seed, access);
    }
    return status;
  }
}
