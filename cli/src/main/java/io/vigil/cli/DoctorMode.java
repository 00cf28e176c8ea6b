package io.vigil.cli;

import io.vigil.admin.doctor.Access;
import io.vigil.admin.doctor.Doctor;
import io.vigil.admin.doctor.Report;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** {@code --doctor}: passes the connection options to the doctor and prints its report. */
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
      report = Doctor.examine(options.address(), access(options, environment));
    } catch (IOException e) {
      throw new CliExit(CANNOT_RUN, "Error: " + Reasons.of(e));
    }
    out.write(
        (options.isJson() ? report.json() + "\n" : report.text()).getBytes(StandardCharsets.UTF_8));
    return report.exitCode();
  }

  static Access access(CliOptions options, Map<String, String> environment) throws IOException {
    Access.Login login = new Access.Login(options.user, options.password);
    String password = environment.get("VIGIL_SENTINEL_AUTH");
    Access.Login sentinelLogin =
        password == null
            ? login
            : new Access.Login(
                environment.get("VIGIL_SENTINEL_USER"), password.getBytes(StandardCharsets.UTF_8));
    return new Access(
        login,
        sentinelLogin,
        options.tlsClient(),
        options.certificateInspector(),
        options.authorityFile);
  }
}
