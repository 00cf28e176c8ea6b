package io.vigil.cli;

import io.vigil.admin.client.Address;
import io.vigil.admin.doctor.Access;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * vigil-cli's connection options and variables, for tools that run long.
 *
 * @param access follows changes of the TLS and password files
 */
public record NodeOptions(Address address, Supplier<Access> access) {
  private static final String PASSWORD = "REDISCLI_AUTH";
  private static final String SENTINEL_PASSWORD = "VIGIL_SENTINEL_AUTH";

  /** Reads the files, and the password from {@code in} if an option asks for that. */
  public static NodeOptions parse(
      List<byte[]> arguments,
      Map<String, String> variables,
      InputStream in,
      PrintStream err,
      Consumer<String> log)
      throws IOException {
    Map<String, String> environment = CliMain.withValkeyNames(variables);
    environment
        .entrySet()
        .removeIf(each -> each.getKey().endsWith("_FILE") && each.getValue().isEmpty());
    CliOptions options = OptionsParser.parse(arguments, false);
    if (options.password != null || options.askPassword) {
      environment.remove(PASSWORD + "_FILE");
    }
    CliMain.choosePassword(options, environment, in, Environment.isInputTerminal(), err);
    List<Path> files =
        Stream.of(
                options.certificateFile,
                options.keyFile,
                options.authorityFile,
                options.authorityDirectory,
                environment.get(PASSWORD + "_FILE"),
                environment.get(SENTINEL_PASSWORD + "_FILE"))
            .filter(Objects::nonNull)
            .map(Path::of)
            .toList();
    String what = "the TLS and password files";
    return new NodeOptions(
        options.address(), new Reloaded<>(what, files, () -> load(options, environment), log));
  }

  private static Access load(CliOptions options, Map<String, String> environment)
      throws IOException {
    Map<String, String> current = new HashMap<>(environment);
    if (environment.containsKey(SENTINEL_PASSWORD + "_FILE")) {
      current.put(SENTINEL_PASSWORD, password(SENTINEL_PASSWORD, environment));
    }
    if (environment.containsKey(PASSWORD + "_FILE")) {
      options.password = password(PASSWORD, environment).getBytes(StandardCharsets.UTF_8);
    }
    return DoctorMode.access(options, current);
  }

  private static String password(String variable, Map<String, String> environment)
      throws IOException {
    String file = environment.get(variable + "_FILE");
    String text;
    try {
      text = Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new IOException("cannot read " + variable + "_FILE " + file + ": " + Reasons.of(e), e);
    }
    // Where both come from one Kubernetes Secret, its final newline is part of the password.
    text = text.equals(environment.get(variable)) ? text : text.replaceFirst("\\r?\\n\\z", "");
    if (text.isEmpty()) {
      throw new IOException(variable + "_FILE " + file + " is empty");
    }
    return text;
  }
}
