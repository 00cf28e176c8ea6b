package io.vigil.cli;

import io.vigil.admin.discovery.Deployment;
import io.vigil.admin.tool.CliExit;
import io.vigil.cli.verify.Verifier;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;

/** {@code --verify}: passes the connection options to the verifier. */
final class VerifyMode {
  private VerifyMode() {}

  static int run(
      CliOptions options, Map<String, String> environment, OutputStream out, PrintStream err) {
    if (!options.command.isEmpty()) {
      throw new CliExit(
          Verifier.INCOMPLETE,
          "--verify takes no arguments. Name the node with -h and -p, -s or -u.");
    }
    try {
      return Verifier.run(
          Deployment.discover(options.address(), options.access(environment)), out, err::println);
    } catch (IOException e) {
      throw new CliExit(Verifier.INCOMPLETE, "Error: " + SystemErrors.reason(e));
    }
  }
}
