package io.vigil.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.admin.discovery.Connector;
import io.vigil.admin.tool.CliExit;
import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.admin.tool.Environment;
import io.vigil.admin.tool.Options;
import io.vigil.backup.importer.Importer;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** {@code vigil import}. Exit code 1 is a failure, and 2 a mistake in the command line. */
public final class ImportMain {
  private static final String USAGE =
      """
      usage: vigil import --from URI --to URI [OPTION...]
             vigil import --from FILE... --to URI [OPTION...]
             vigil import --abort [--from URI] --to URI

      Copies a live server, Sentinel deployment or cluster into an empty group or shards, follows its
      writes, verifies the copy, and cuts over when you type "cutover". URI is redis://HOST:PORT, or
      rediss://HOST:PORT for TLS, of any one node or Sentinel. FILE is an RDB file, one for each shard.

        --cutover-when FILE  cut over once this file exists
        --scan               copy by SCAN and DUMP, if the source refuses PSYNC; stop its writers first
        --writers-stopped    do not close the source: you stop its writers before the cut-over
        --abort              empty and reopen a target that was not cut over, and reopen the source
        --name NAME          the master name, if the Sentinel watches several
        --spool DIR          where to keep temporary files ($TMPDIR, or /var/tmp)

      For each side, with --to- for the target:
        --from-user USER, --from-cacert FILE, --from-cacertdir DIR, --from-cert FILE, --from-key FILE,
        --from-sni NAME, --from-insecure
      Passwords come from VIGIL_FROM_AUTH, VIGIL_TO_AUTH and VIGIL_SENTINEL_AUTH, from the files that
      VIGIL_FROM_AUTH_FILE and so on name, or from the URI: redis://USER:PASSWORD@HOST:PORT.

      Exit status 0 means that the target is open and has the source's data.
      """;

  private static final Options.Syntax SYNTAX =
      new Options.Syntax(
          "--(scan|writers-stopped|abort|(from|to)-insecure)",
          "--(cutover-when|name|spool|(from|to)(-(user|cacert|cacertdir|cert|key|sni))?)",
          "--from",
          true,
          word -> "unknown option '" + word.replaceFirst("//.*@", "//") + "'");

  private ImportMain() {}

  public static void main(String[] args) {
    try {
      if (Stream.of(args).anyMatch(each -> each.contains("@"))) {
        ProcessList.hide(args, Set.of("--from", "--to")::contains, true);
      }
    } catch (IOException e) {
      System.err.println("Warning: " + e.getMessage());
    }
    Context context =
        new Context(
            System.getenv(), System.in, System.out, System.err, Environment.isOutputTerminal());
    System.exit(run(SystemText.argumentBytes(args), context));
  }

  /** Returns the exit code. */
  public static int run(List<byte[]> arguments, Context context) {
    if (arguments.isEmpty() || new String(arguments.getLast(), UTF_8).matches("--help|-h")) {
      (arguments.isEmpty() ? context.err() : context.out()).print(USAGE);
      return arguments.isEmpty() ? Options.MISTAKE : 0;
    }
    try {
      Options options = new Options(SYNTAX, arguments);
      try (Importer importer =
          new Importer(
              request(options, context), context.in(), context.out(), context.terminal())) {
        if (options.has("--abort")) {
          importer.abort();
        } else {
          importer.run();
        }
      }
      return 0;
    } catch (CliExit exit) {
      context.err().println("vigil import: " + exit.getMessage() + " (see vigil import --help)");
      return Options.MISTAKE;
    } catch (IOException e) {
      context.err().println("vigil import: " + BackupMain.describe(e));
      return 1;
    }
  }

  private static Importer.Request request(Options options, Context context) throws IOException {
    List<String> from = options.all("--from");
    boolean isServer = from.stream().anyMatch(each -> each.contains("://"));
    for (String name : options.names()) {
      boolean isFiles = name.equals("--from") && !isServer;
      Options.require(
          name.matches(SYNTAX.flags()) || isFiles || options.all(name).size() == 1,
          name + " takes one value");
    }
    Options.require(options.has("--to"), "name the target with --to URI");
    Options.require(!from.isEmpty() || options.has("--abort"), "name the source with --from");
    Options.require(isServer || !options.has("--scan"), "--scan needs --from URI");
    List<Path> files = isServer ? List.of() : from.stream().map(Path::of).toList();
    for (Path file : files) {
      Options.require(
          Files.isRegularFile(file),
          file + " is neither a file nor a URI such as redis://host:6379");
    }
    return new Importer.Request(
        isServer ? connector("from", options, context) : null,
        options.text("--name"),
        files,
        connector("to", options, context),
        options.has("--scan"),
        options.has("--writers-stopped"),
        options.has("--cutover-when") ? Path.of(options.text("--cutover-when")) : null,
        context.spool(options));
  }

  /** Neither side is sent the other's password, or one that is meant for vigil-cli. */
  private static Connector connector(String side, Options given, Context context)
      throws IOException {
    String option = "--" + side;
    Options.require(
        given.text(option).matches("(?i)(redis|valkey)s?://([^@]*@)?[^@/?]+(/0?)?"),
        option + " must look like redis://host:6379, without a database: all are copied");
    ConnectionOptions options = new ConnectionOptions();
    options.flag("--no-auth-warning");
    options.option("-u", given.bytes(option));
    Options.require(options.port > 0 && options.port <= 65_535, option + " has an invalid port");
    options.user = "".equals(options.user) ? null : options.user;
    for (String name : given.names()) {
      if (name.startsWith(option + "-")) {
        String plain = "-" + name.substring(option.length());
        Options.require(options.tls || plain.equals("--user"), name + " needs a rediss:// URI");
        if (!options.flag(plain)) {
          options.option(plain, given.bytes(name));
        }
      }
    }
    Map<String, String> variables = new HashMap<>(context.environment());
    variables
        .keySet()
        .removeIf(
            name ->
                !name.startsWith("VIGIL_")
                    || (side.equals("to") && name.startsWith("VIGIL_SENTINEL_")));
    return context.connector(
        options, variables, "VIGIL_" + side.toUpperCase(Locale.ROOT) + "_AUTH");
  }
}
