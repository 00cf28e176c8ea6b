package io.vigil.cli;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.doctor.Access;
import io.vigil.admin.doctor.Deployment;
import io.vigil.admin.topology.Connector;
import io.vigil.cli.verify.Verifier;
import io.vigil.core.observe.InfoFields;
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
      Access access = DoctorMode.access(options, environment);
      return Verifier.run(
          Deployment.discover(pastProxy(options.address(), access), access), out, err::println);
    } catch (IOException e) {
      throw new CliExit(Verifier.INCOMPLETE, "Error: " + Reasons.of(e));
    }
  }

  /** A proxy answers INFO as the primary does, but does not pass a comparison on. */
  private static Address pastProxy(Address given, Access access) {
    try {
      InfoFields info = info(given, access);
      Address own = Connector.address(info.text("vigil_group_self"));
      return own != null && info(own, access).is("run_id", info.text("run_id")) ? own : given;
    } catch (IOException unreachable) {
      return given; // It may be a node behind a port mapping; otherwise the report says why.
    }
  }

  private static InfoFields info(Address address, Access access) throws IOException {
    try (RedisConnection connection = access.open(address, false)) {
      return InfoFields.parse(Connector.checked(connection.call("INFO")).utf8());
    }
  }
}
