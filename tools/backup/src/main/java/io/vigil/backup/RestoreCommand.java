package io.vigil.backup;

import static io.vigil.backup.archive.Units.count;

import io.vigil.admin.tool.InputLine;
import io.vigil.backup.archive.NewHistory;
import io.vigil.backup.archive.Source;
import io.vigil.backup.archive.Units;
import io.vigil.backup.restore.DataDirectory;
import io.vigil.backup.restore.Dataset;
import io.vigil.backup.restore.Losses;
import io.vigil.backup.restore.Moment;
import io.vigil.backup.restore.Progress;
import io.vigil.backup.restore.RdbFile;
import io.vigil.backup.restore.Restoration;
import io.vigil.backup.restore.ServerTarget;
import io.vigil.backup.store.Store;
import io.vigil.core.shared.SharedValues;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** {@code vigil backup restore}. */
final class RestoreCommand {
  private final BackupOptions options;
  private final Store store;
  private final Context context;
  private final Moment moment;
  private final Progress progress;
  private final List<String> with;
  private final Losses losses;
  private final SharedValues shared = new SharedValues();
  private String stateAfterFailure = "Nothing was changed.";

  private RestoreCommand(BackupOptions options, Store store, Context context) {
    this.options = options;
    this.store = store;
    this.context = context;
    this.moment = options.moment();
    this.progress = context.progress();
    losses = new Losses(Losses.allowedBy(options, Losses.Kind.values()), context.out()::println);
    with = options.has("--with") ? List.of(options.text("--with").split(",", -1)) : List.of();
    if (!List.of("users", "scripts", "settings").containsAll(with)) {
      throw BackupOptions.mistake("--with takes users, scripts and settings, separated by commas");
    }
  }

  /** {@code store} is null if the options name RDB files. */
  static int run(BackupOptions options, Store store, Context context) throws IOException {
    if (store == null
        && (options.has("--before") || !(options.moment() instanceof Moment.Latest))) {
      throw BackupOptions.mistake("an RDB file holds one moment, so leave out --at and --before");
    }
    if (store != null && options.has("--at") == options.has("--before")) {
      throw BackupOptions.mistake(
          "restore needs either --at TIME or --before EVENT for an archive. For an RDB file, name"
              + " the file itself");
    }
    // Data are never replaced at a default address.
    if (Stream.of(options.has("--rdb"), options.has("--dir"), options.namesAddress())
            .filter(given -> given)
            .count()
        != 1) {
      throw BackupOptions.mistake(
          "restore needs either --rdb FILE, --dir DIR or a node, such as -p 6379");
    }
    if (options.has("--dbfilename")
        && !(options.has("--dir") && options.text("--dbfilename").matches("[^/]*[^/.][^/]*"))) {
      throw BackupOptions.mistake("--dbfilename takes a file name without a path, and needs --dir");
    }
    RestoreCommand command = new RestoreCommand(options, store, context);
    try (Restoration restoration = new Restoration(context.spool(options), command.progress)) {
      if (options.has("--rdb")) {
        command.toFile(restoration, Path.of(options.text("--rdb")).toAbsolutePath());
      } else if (options.has("--dir")) {
        command.toDirectory(restoration, Path.of(options.text("--dir")).toAbsolutePath());
      } else {
        command.toServer(restoration);
      }
    } catch (IOException e) {
      throw new IOException(BackupMain.describe(e) + "\n" + command.stateAfterFailure, e);
    }
    return 0;
  }

  private void toDirectory(Restoration restoration, Path directory) throws IOException {
    Path file =
        directory.resolve(options.has("--dbfilename") ? options.text("--dbfilename") : "dump.rdb");
    DataDirectory.requireUnused(file);
    build(restoration, false);
    DataDirectory.write(restoration.dataset(), shared, file, progress);
    say("Wrote " + describeAll(restoration) + " to " + directory + ".");
    say("Start a server with this dir. In a group, start the other nodes with empty ones.");
    if (!with.isEmpty()) {
      say("Outside a group, --with needs vigil-shared-state yes.");
    }
  }

  private void toFile(Restoration restoration, Path file) throws IOException {
    if (Files.isDirectory(file) || !Files.isWritable(file.getParent())) {
      throw new IOException("cannot create the file " + file);
    }
    build(restoration, false);
    if (Files.exists(file)) {
      confirm("This replaces " + file + " with " + describeAll(restoration) + ".");
    }
    int version = RdbFile.write(restoration.dataset(), shared, file, progress);
    say("Wrote " + describeAll(restoration) + " to " + file + ", in RDB version " + version + ".");
  }

  private void toServer(Restoration restoration) throws IOException {
    try (ServerTarget target =
        new ServerTarget(context.connector(options), options.text("--name"), losses, this::say)) {
      target.discover();
      build(restoration, target.isValkey());
      Dataset dataset = restoration.dataset();
      target.discover(); // The replay may have taken long.
      if (store != null) {
        requireOwnData(restoration, target.identity());
      }
      boolean all = !options.has("--keys");
      target.check(dataset, shared, all);
      confirm(
          all
              ? "This deletes %s and all functions on %s, and restores %s."
                  .formatted(count(target.keys(), "key"), target.name(), describeAll(restoration))
              : "This restores %s on %s, replacing keys of the same names. Other keys stay."
                  .formatted(describeAll(restoration), target.name()));
      if (all) {
        target.checkDeletion();
      }
      if (store == null) {
        target.preserve(options.files());
      }
      stateAfterFailure =
          "The restore is incomplete. Correct the cause, and run it again."
              + (target.closes() ? " Until then, nodes with incomplete data reply LOADING." : "");
      long expired = target.write(dataset, all, progress);
      long evicted = target.evicted();
      if (evicted > 0) {
        String loss = target.name() + " evicted " + count(evicted, "key") + " to make room";
        if (!target.closes() && !losses.allows(Losses.Kind.EVICTION)) {
          throw new IOException(loss + "; raise maxmemory");
        }
        say("Warning: " + loss + ".");
      }
      say("Restored " + count(dataset.keys() - expired, "key") + ".");
      if (expired > 0) {
        say("Left out " + count(expired, "key") + " whose TTL has passed since.");
      }
    }
  }

  private void build(Restoration restoration, boolean forValkey) throws IOException {
    byte[] pattern = options.has("--keys") ? options.bytes("--keys") : new byte[] {'*'};
    boolean discarded = options.has("--include-discarded");
    Restoration.Request request = new Restoration.Request(moment, pattern, discarded, forValkey);
    if (store == null) {
      restoration.build(options.files(), request);
    } else {
      restoration.build(store, request);
    }
    restoration.notes().forEach(this::say);
    restoration.requireWhole(losses);
    chooseShared(restoration.dataset().shared);
    boolean empty = restoration.dataset().keys() == 0 && !options.has("--keys");
    for (NewHistory each : restoration.newHistories().reversed()) {
      if (empty && moment instanceof Moment.Latest && each.lastGoodMs() >= 0) {
        throw ambiguous("the latest data are empty, after a new history", restoration, each);
      }
    }
  }

  private void chooseShared(SharedValues archived) throws IOException {
    if (!with.isEmpty() && archived.users.isEmpty()) {
      throw new IOException(
          (store == null ? "the file" : "the archive")
              + " has no users, scripts or settings at that time: its source was neither a"
              + " group nor had vigil-shared-state yes");
    }
    if (with.contains("users")) {
      shared.users.putAll(archived.users);
      // Its old password would lock out the operator and the other nodes.
      String rules = shared.users.remove("default");
      if (rules != null) {
        say("The default user is not restored. It was: " + rules.replaceAll(" #\\w+", ""));
      }
    }
    if (with.contains("scripts")) {
      shared.scripts.putAll(archived.scripts);
    }
    if (with.contains("settings")) {
      shared.settings.putAll(archived.settings);
    }
  }

  private String describeAll(Restoration restoration) {
    return describe(restoration)
        + (with.isEmpty()
            ? ""
            : ", with %s, %s and %s"
                .formatted(
                    count(shared.users.size(), "user"),
                    count(shared.scripts.size(), "script"),
                    count(shared.settings.size(), "setting")));
  }

  /** "latest" must not give a deployment the data of one that came after it in the archive. */
  private void requireOwnData(Restoration restoration, Source target) throws IOException {
    Source source = restoration.source();
    if (!(moment instanceof Moment.Latest) || source.sharesDataWith(target)) {
      return;
    }
    for (NewHistory each : restoration.newHistories().reversed()) {
      boolean wasTarget =
          each.before().sharesDataWith(target)
              || (each.before().isSameDeployment(target) && !source.isSameDeployment(target));
      if (wasTarget && each.ms() <= restoration.atMs()) {
        throw ambiguous(
            "the latest data are those of " + source + ", not the target's", restoration, each);
      }
    }
  }

  private static IOException ambiguous(String why, Restoration restoration, NewHistory event) {
    String earlier =
        event.lastGoodMs() < 0
            ? ""
            : "--at " + Units.time(event.lastGoodMs()) + " restores the last good time, and ";
    return new IOException(
        why + ". " + earlier + "--at " + Units.time(restoration.atMs()) + " restores the latest");
  }

  static String describe(Restoration restoration) {
    return "%s as of %s from %s"
        .formatted(
            count(restoration.dataset().keys(), "key"),
            Units.time(restoration.atMs()),
            restoration.origin());
  }

  private void confirm(String what) throws IOException {
    say(what);
    if (options.has("--yes")) {
      return;
    }
    context.out().print("Type yes to continue: ");
    context.out().flush();
    byte[] answer = InputLine.read(context.in());
    if (answer == null
        || !new String(answer, StandardCharsets.UTF_8).strip().equalsIgnoreCase("yes")) {
      throw new IOException("not confirmed" + (answer == null ? "; a script can pass --yes" : ""));
    }
  }

  private void say(String line) {
    context.out().println(line);
  }
}
