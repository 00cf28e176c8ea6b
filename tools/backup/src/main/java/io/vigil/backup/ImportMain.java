package io.vigil.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.admin.discovery.Connector;
import io.vigil.admin.tool.CliExit;
import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.admin.tool.Environment;
import io.vigil.admin.tool.Options;
import io.vigil.backup.importer.Importer;
import io.vigil.backup.restore.Losses;
import io.vigil.core.rdb.VersionCheck;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SerialHeap;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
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
      rediss://HOST:PORT for TLS, of any node or Sentinel, or of several: redis://db1:6379,db2:6379.
      FILE is an RDB file, plain or compressed; give one for each shard.

        --check              only report what an import would do and what it lacks; reads the source once
        --with users         also copy the ACL users, except the default user
        --cutover-when FILE  cut over once this file exists
        --scan               copy by SCAN and DUMP, if the source refuses PSYNC; stop its writers first
        --writers-stopped    do not close the source: you stop its writers before the cut-over
        --abort              empty and reopen a target that was not cut over, and reopen the source
        --rdb-version-check relaxed
                             also read RDB versions newer than Vigil knows, if it knows all they hold
        --allow LIST         go on despite a loss: missing-shards or omissions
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
          "--(check|scan|writers-stopped|abort|(from|to)-insecure)",
          "--(with|allow|rdb-version-check|cutover-when|name|spool|(from|to)(-(user|cacert|cacertdir|cert|key|sni))?)",
          "--from",
          true,
          word -> "unknown option '" + word.replaceFirst("//.*@", "//") + "'");

  private ImportMain() {}

  public static void main(String[] args) {
    SerialHeap.keepSmall();
    if (Stream.of(args).anyMatch(each -> each.contains("@"))) {
      ProcessList.hide(args, Set.of("--from", "--to")::contains, true)
          .ifPresent(text -> System.err.println("Warning: " + text));
    }
    Context context =
        new Context(
            System.getenv(), System.in, System.out, System.err, Environment.isOutputTerminal());
    System.exit(
        run(
            SystemText.argumentBytes(args),
            context,
            hook -> Runtime.getRuntime().addShutdownHook(new Thread(hook))));
  }

  /** Returns the exit code. */
  public static int run(List<byte[]> arguments, Context context) {
    return run(arguments, context, hook -> {});
  }

  private static int run(List<byte[]> arguments, Context context, Consumer<Runnable> atExit) {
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
        } else if (options.has("--check")) {
          importer.check();
        } else {
          atExit.accept(importer::onExit);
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
    Options.require(
        !options.has("--check") || !options.has("--abort"), "give either --check or --abort");
    if (options.has("--with")) {
      Options.require(options.text("--with").equals("users"), "--with takes only users");
      Options.require(
          isServer || from.isEmpty(),
          "--with users needs --from URI: it asks the source for its ACL LIST");
    }
    String versionCheck =
        options.has("--rdb-version-check") ? options.text("--rdb-version-check") : "strict";
    Options.require(
        versionCheck.matches("strict|relaxed"), "--rdb-version-check takes strict or relaxed");
    List<Path> files = isServer ? List.of() : from.stream().map(Path::of).toList();
    for (Path file : files) {
      Options.require(
          Files.isRegularFile(file),
          file.toString().replaceFirst(":.*@", ":...@")
              + " is neither a file nor a URI such as redis://host:6379");
    }
    return new Importer.Request(
        isServer ? connector("from", options, context) : null,
        options.text("--name"),
        files,
        connector("to", options, context),
        options.has("--scan"),
        options.has("--writers-stopped"),
        options.has("--with"),
        options.has("--check"),
        options.has("--cutover-when") ? Path.of(options.text("--cutover-when")) : null,
        context.spool(options),
        VersionCheck.of(versionCheck),
        Losses.allowedBy(options, Losses.Kind.MISSING_SHARDS, Losses.Kind.OMISSIONS));
  }

  /** Neither side is sent the other's password, or one that is meant for vigil-cli. */
  static Connector connector(String side, Options given, Context context) throws IOException {
    String option = "--" + side;
    Options.require(
        given.text(option).matches("(?i)(redis|valkey)s?://(.*@)?[^@/?]+(/0?)?"),
        option + " must look like redis://host:6379, without a database: all are copied");
    Options.require(
        !given.text(option).matches(".*%(?!\\p{XDigit}{2}).*@.*"),
        "in " + option + ", write a % in the password as %25");
    ConnectionOptions options = new ConnectionOptions();
    options.optionPrefix = option + "-";
    options.flag("--no-auth-warning");
    options.option("-u", given.bytes(option));
    Options.require(options.port > 0 && options.port <= 65_535, option + " has an invalid port");
    String variable = "VIGIL_" + side.toUpperCase(Locale.ROOT) + "_AUTH";
    String secret = context.environment().getOrDefault(variable, "");
    boolean hasSecret =
        !secret.isEmpty() || !context.environment().getOrDefault(variable + "_FILE", "").isEmpty();
    if (options.password != null && hasSecret) {
      // redis-cli takes a lone name before the @ for the password, and other clients for the user.
      String word = new String(options.password, UTF_8);
      boolean isUser = options.user == null && !word.equals(secret) && !given.has(option + "-user");
      options.user = isUser ? word : options.user;
      options.password = isUser || word.isEmpty() ? null : options.password;
    }
    for (String name : given.names()) {
      if (name.startsWith(option + "-")) {
        String plain = "-" + name.substring(option.length());
        Options.require(options.tls || plain.equals("--user"), name + " needs a rediss:// URI");
        if (!options.flag(plain)) {
          options.option(plain, given.bytes(name));
        }
      }
    }
    // Redis 5 takes no user in AUTH.
    options.user = "".equals(options.user) || "default".equals(options.user) ? null : options.user;
    Map<String, String> variables = new HashMap<>(context.environment());
    variables
        .keySet()
        .removeIf(
            name ->
                !name.startsWith("VIGIL_")
                    || (side.equals("to") && name.startsWith("VIGIL_SENTINEL_")));
    return context.connector(options, variables, variable);
  }
}
