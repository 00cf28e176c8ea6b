package io.vigil.backup;

import io.vigil.admin.tool.CliExit;
import io.vigil.admin.tool.Environment;
import io.vigil.backup.store.Store;
import io.vigil.server.Signals;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SystemErrors;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The entry point. Exit code 1 is a failure, and 2 a mistake in the command line. */
public final class BackupMain {
  private BackupMain() {}

  public static void main(String[] args) {
    ProcessList.hide(args, Set.of("-a", "--pass", "-u")::contains, false)
        .ifPresent(text -> System.err.println("Warning: " + text));
    CompletableFuture<Void> stop = new CompletableFuture<>();
    if (args.length > 0 && args[0].equals("run")) {
      Signals.onTermination(() -> stop.complete(null));
    }
    Context context =
        new Context(
            System.getenv(), System.in, System.out, System.err, Environment.isOutputTerminal());
    System.exit(run(SystemText.argumentBytes(args), context, stop));
  }

  /** Runs a command and returns its exit code. Completing {@code stop} ends {@code run}. */
  public static int run(List<byte[]> arguments, Context context, CompletableFuture<Void> stop) {
    List<String> words =
        arguments.stream().map(a -> new String(a, StandardCharsets.UTF_8)).toList();
    // Further back, "help" is an option's value.
    List<String> asking = words.size() <= 2 ? List.of("--help", "-h", "help") : List.of("--help");
    if (words.isEmpty() || asking.contains(words.getLast())) {
      (words.isEmpty() ? context.err() : context.out()).print(BackupOptions.USAGE);
      return words.isEmpty() ? 2 : 0;
    }
    try {
      BackupOptions options = new BackupOptions(arguments);
      if (options.command.equals("restore") && !options.files().isEmpty()) {
        return RestoreCommand.run(options, null, context);
      }
      try (Store store = context.store(options)) {
        return switch (options.command) {
          case "run" -> RunCommand.run(options, store, context, stop);
          case "list" -> ListCommand.run(store, context);
          case "verify" -> VerifyCommand.run(options, store, context);
          default -> RestoreCommand.run(options, store, context);
        };
      }
    } catch (CliExit exit) {
      context.err().println("vigil backup: " + exit.getMessage() + " (see vigil backup --help)");
      return exit.code();
    } catch (IOException e) {
      context.err().println("vigil backup: " + describe(e));
      return 1;
    }
  }

  static String describe(IOException e) {
    return SystemErrors.describe(e);
  }
}
