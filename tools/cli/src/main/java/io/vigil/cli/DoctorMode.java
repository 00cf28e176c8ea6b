package io.vigil.cli;

import io.vigil.admin.discovery.Deployment;
import io.vigil.admin.doctor.Doctor;
import io.vigil.admin.doctor.Report;
import io.vigil.admin.tool.CliExit;
import io.vigil.cli.verify.Verifier;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** {@code --doctor} and {@code --verify}, which examine the whole deployment of a node. */
final class DoctorMode {
  /** Exit code 1 would mean that there are only warnings. */
  private static final int CANNOT_RUN = 2;

  private DoctorMode() {}

  static int run(CliOptions options, Map<String, String> environment, OutputStream out)
      throws IOException {
    if (!options.command.isEmpty()) {
      throw new CliExit(
          CANNOT_RUN, "--doctor takes no arguments. Name the node with -h and -p, -s or -u.");
    }
    Report report;
    try {
      report = Doctor.examine(options.address(), options.access(environment));
    } catch (IOException e) {
      throw new CliExit(CANNOT_RUN, "Error: " + SystemErrors.reason(e));
    }
    out.write(
        (options.isJson() ? report.json() + "\n" : report.text()).getBytes(StandardCharsets.UTF_8));
    return report.exitCode();
  }

  static int verify(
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
