package io.vigil.cli;

import io.vigil.server.doctor.Access;
import io.vigil.transport.client.Address;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** vigil-cli's connection options and variables, for the other tools that take them. */
public record NodeOptions(Address address, Access access) {
  /** Reads the TLS files, and the password from {@code in} if an option asks for that. */
  public static NodeOptions parse(
      List<byte[]> arguments, Map<String, String> variables, InputStream in, PrintStream err)
      throws IOException {
    Map<String, String> environment = CliMain.withValkeyNames(variables);
    CliOptions options = OptionsParser.parse(arguments, false);
    CliMain.choosePassword(options, environment, in, Environment.isInputTerminal(), err);
    return new NodeOptions(options.address(), DoctorMode.access(options, environment));
  }
}
