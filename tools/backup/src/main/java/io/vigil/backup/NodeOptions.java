package io.vigil.backup;

import io.vigil.admin.discovery.Access;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.admin.tool.Environment;
import io.vigil.backup.store.Reloaded;
import io.vigil.transport.SystemErrors;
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
import java.util.stream.Stream;

/** Applies the connection options, and follows changes of the TLS and password files. */
final class NodeOptions {

  private static final String SENTINEL_PASSWORD = "VIGIL_SENTINEL_AUTH";

  private NodeOptions() {}

  /** Reads the files, and the password from {@code in} if an option asks for that. */
  static Connector connector(
      ConnectionOptions options,
      Map<String, String> variables,
      String variable,
      InputStream in,
      PrintStream err,
      Consumer<String> log)
      throws IOException {
    Map<String, String> environment = ConnectionOptions.withValkeyNames(variables);
    environment
        .entrySet()
        .removeIf(each -> each.getKey().endsWith("_FILE") && each.getValue().isEmpty());
    if (options.password != null || options.askPassword) {
      environment.remove(variable + "_FILE");
    }
    options.choosePassword(environment, in, Environment.isInputTerminal(), err);
    if (options.password == null && environment.containsKey(variable)) {
      options.password = environment.get(variable).getBytes(StandardCharsets.UTF_8);
    }
    List<Path> files =
        Stream.of(
                options.certificateFile,
                options.keyFile,
                options.authorityFile,
                options.authorityDirectory,
                environment.get(variable + "_FILE"),
                environment.get(SENTINEL_PASSWORD + "_FILE"))
            .filter(Objects::nonNull)
            .map(Path::of)
            .toList();
    String what = "the TLS and password files";
    return new Connector(
        Connector.addresses(options.address()),
        new Reloaded<>(what, files, () -> load(options, environment, variable), log));
  }

  private static Access load(
      ConnectionOptions options, Map<String, String> environment, String variable)
      throws IOException {
    Map<String, String> current = new HashMap<>(environment);
    if (environment.containsKey(SENTINEL_PASSWORD + "_FILE")) {
      current.put(SENTINEL_PASSWORD, password(SENTINEL_PASSWORD, environment));
    }
    if (environment.containsKey(variable + "_FILE")) {
      options.password = password(variable, environment).getBytes(StandardCharsets.UTF_8);
    }
    return options.access(current);
  }

  private static String password(String variable, Map<String, String> environment)
      throws IOException {
    String file = environment.get(variable + "_FILE");
    String text;
    try {
      text = Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new IOException(
          "cannot read " + variable + "_FILE " + file + ": " + SystemErrors.reason(e), e);
    }
    // Where both come from one Kubernetes Secret, its final newline is part of the password.
    text = text.equals(environment.get(variable)) ? text : text.replaceFirst("\\r?\\n\\z", "");
    if (text.isEmpty()) {
      throw new IOException(variable + "_FILE " + file + " is empty");
    }
    return text;
  }
}
