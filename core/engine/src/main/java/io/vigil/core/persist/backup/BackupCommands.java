package io.vigil.core.persist.backup;

import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/** BACKUP: a {@link Backup} from START to CLEANUP. */
public final class BackupCommands {
  private final Backup backup;

  public BackupCommands(Backup backup) {
    this.backup = backup;
  }

  /** The one command of this file. */
  public CommandSpec backup() {
    return command("backup")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.SERVER)
        .since("8.10.0")
        .arity(-2)
        .summary("Manages online backups.")
        .complexity("That of the subcommand")
        .container(
            order("abort", "Cancels an unsealed backup.", backup::abort),
            order("cleanup", "Removes a sealed or failed backup.", backup::cleanUp),
            help(),
            list(),
            order("seal", "Completes the backup at the current point in time.", backup::seal),
            order("start", "Starts a backup in the background.", backup::start),
            status());
  }

  private static CommandSpec.Builder sub(String name) {
    return command(name).group(CommandGroup.SERVER).since("8.10.0").arity(2).complexity("O(1)");
  }

  private static CommandSpec order(String name, String summary, Runnable action) {
    return sub(name)
        .flags(ADMIN, NOSCRIPT)
        .summary(summary)
        .handler(
            (Invocation in) -> {
              action.run();
              in.reply().ok();
            });
  }

  private CommandSpec list() {
    return sub("list")
        .flags(ADMIN, STALE)
        .audit(Audit.NEVER)
        .summary("Lists the backup's immutable files.")
        .handler(
            (Invocation in) -> {
              List<String> files = backup.finishedFiles();
              in.reply().array(files.size());
              files.forEach(in.reply()::bulk);
            });
  }

  private CommandSpec status() {
    return sub("status")
        .flags(ADMIN, STALE)
        .audit(Audit.NEVER)
        .summary("Returns the backup's status.")
        .handler((Invocation in) -> status(in));
  }

  private void status(Invocation in) {
    Backup.Status status = backup.status();
    in.reply().map(4);
    in.reply().field("state", status.state());
    in.reply().field("error", status.error());
    in.reply().bulk("start_time");
    in.reply().bulkInteger(status.startSeconds());
    in.reply().bulk("end_time");
    in.reply().bulkInteger(status.endSeconds());
  }

  private static CommandSpec help() {
    return Help.command(CommandGroup.SERVER, "8.10.0")
        .handler(
            Help.of(
                List.of(
                    "ABORT",
                    "    Cancel an unsealed backup.",
                    "CLEANUP",
                    "    Remove a sealed or failed backup.",
                    "LIST",
                    "    Return the paths of the backup's immutable files.",
                    "SEAL",
                    "    Complete the backup at the current point in time.",
                    "START",
                    "    Start to write a backup to the directory 'backupdirname'.",
                    "STATUS",
                    "    Return the state, the error and the times of the backup.")));
  }
}
