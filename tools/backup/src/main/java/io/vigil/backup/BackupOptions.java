package io.vigil.backup;

import io.vigil.admin.tool.CliExit;
import io.vigil.admin.tool.ConnectionOptions;
import io.vigil.admin.tool.Options;
import io.vigil.backup.restore.Moment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command line of {@code vigil backup}. A mistake in it is a {@link CliExit} with code 2. */
final class BackupOptions extends Options {
  static final String USAGE =
      """
      usage: vigil backup run --to DEST [NODE] [OPTION...]
             vigil backup list --from DEST
             vigil backup verify --from DEST [--at TIME]
             vigil backup restore --from DEST (--at TIME | --before EVENT) (NODE | --rdb FILE | --dir DIR) [OPTION...]
             vigil backup restore --from FILE NODE [OPTION...]

      DEST is a directory or s3://BUCKET/PREFIX. NODE is any one server or Sentinel, named as for vigil-cli:
      -h, -p, -s, -u, -a, --user, --askpass, --tls, --cacert, --cert, --key and the like. -h takes a list: db1,db2:6380.

      run: archive snapshots and the replication stream until SIGTERM
        --once                    take one snapshot of each shard, expire old data and exit
        --new-source              continue the archive of another deployment, which this one replaces
        --retention TIME          how far back restores reach (7d); units are s, m, h and d
        --snapshot-interval TIME  the age at which a snapshot is renewed (24h)
        --upload-interval TIME    how often the stream is uploaded, from 400ms (the default) to 1h
        --recipient KEY           encrypt to this public age key; can be repeated
        --recipients-file FILE    the same for the keys in a file, which is reloaded when it changes
        --spool-size SIZE         the most that may wait on disk, such as 4gb (half of the free space)
        --metrics [HOST:]PORT     serve /metrics, /health, /ready and /live; default HOST: 127.0.0.1

      restore: replace the data of NODE's group or cluster, or write an RDB file
        --from FILE               an RDB file, plain or gzipped, in place of an archive; repeat it for each shard
        --at TIME                 ISO 8601, such as 2026-03-01T14:30:00Z, or "latest"
        --before EVENT            just before a FLUSHALL, FLUSHDB or new history that list shows
        --keys PATTERN            restore only these keys, and leave all others alone
        --dir DIR                 write the data directory that a new server or group starts from
        --dbfilename NAME         with --dir, that server's dbfilename (dump.rdb)
        --with LIST               also restore users, scripts or settings, such as users,scripts
        --include-discarded       also restore writes that a failover has or may have discarded
        --allow LIST              go on despite a loss: missing-shards, omissions, eviction or open-target
        --yes                     do not ask

      run, verify and restore:
        --spool DIR               where to keep temporary files ($TMPDIR, or /var/tmp)
        --name GROUP              the group, if a Sentinel watches several
        --identity FILE           secret age keys, to verify or restore an encrypted archive; can be repeated
      """;

  private static final Pattern AMOUNT = Pattern.compile("([1-9]\\d{0,5})([a-z]+)");
  private static final Map<String, Long> TIME_UNITS =
      Map.of("ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
  private static final Map<String, Long> SIZE_UNITS =
      Map.of("kb", 1L << 10, "mb", 1L << 20, "gb", 1L << 30, "tb", 1L << 40);

  final String command;

  BackupOptions(List<byte[]> arguments) {
    this(new String(arguments.getFirst(), StandardCharsets.UTF_8), arguments);
  }

  private BackupOptions(String command, List<byte[]> arguments) {
    super(syntax(command), arguments.subList(1, arguments.size()));
    this.command = command;
  }

  private static Syntax syntax(String command) {
    String flags =
        switch (command) {
          case "run" -> "--once|--new-source|" + ConnectionOptions.FLAGS;
          case "restore" -> "--include-discarded|--yes|" + ConnectionOptions.FLAGS;
          default -> "";
        };
    String valued =
        switch (command) {
          case "run" ->
              "--(to|retention|snapshot-interval|upload-interval|recipient|recipients-file|spool|spool-size|metrics|name)|"
                  + ConnectionOptions.VALUED;
          case "list" -> "--from";
          case "verify" -> "--(from|at|identity|spool)";
          case "restore" ->
              "--(from|at|before|identity|rdb|dir|dbfilename|with|allow|keys|spool|name)|"
                  + ConnectionOptions.VALUED;
          default ->
              throw mistake("unknown command '" + command + "'; use run, list, verify or restore");
        };
    return new Syntax(
        flags,
        valued,
        command.equals("restore")
            ? "--(from|identity|allow)"
            : "--(recipient|recipients-file|identity)",
        false,
        word -> command + " has no option '" + word + "'");
  }

  static CliExit mistake(String message) {
    return new CliExit(MISTAKE, message);
  }

  boolean namesAddress() {
    return names().stream().anyMatch(name -> name.matches("-[hpsu]"));
  }

  String destination() {
    String name = command.equals("run") ? "--to" : "--from";
    if (!has(name)) {
      throw mistake(command + " needs " + name + " DEST");
    }
    return text(name);
  }

  /** The RDB files to restore; none if {@code --from} names an archive. */
  List<Path> files() {
    List<Path> paths = all("--from").stream().distinct().map(Path::of).toList();
    boolean isArchive =
        paths.size() == 1
            && !Files.isRegularFile(paths.getFirst())
            && (has("--at")
                || has("--before")
                || destination().startsWith("s3:")
                || Files.isDirectory(paths.getFirst()));
    if (isArchive) {
      return List.of();
    }
    for (Path path : paths) {
      require(
          Files.isRegularFile(path),
          "there is no file "
              + path
              + ". --from takes RDB files, or one archive with --at TIME or --before EVENT");
    }
    return paths;
  }

  long milliseconds(String name, String otherwise) {
    return amount(name, has(name) ? text(name) : otherwise, TIME_UNITS, "90m, 24h or 7d");
  }

  long size(String name) {
    return amount(name, text(name), SIZE_UNITS, "500mb or 4gb");
  }

  private static long amount(String name, String text, Map<String, Long> units, String examples) {
    Matcher parts = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches() || !units.containsKey(parts.group(2))) {
      throw mistake(name + " must look like " + examples + ", not '" + text + "'");
    }
    return Long.parseLong(parts.group(1)) * units.get(parts.group(2));
  }

  /** The latest, unless an option says otherwise. A time without an offset is local. */
  Moment moment() {
    if (has("--before")) {
      return new Moment.Before(text("--before"));
    }
    String time = text("--at");
    if (time == null || time.equals("latest")) {
      return new Moment.Latest();
    }
    try {
      TemporalAccessor parsed =
          DateTimeFormatter.ISO_DATE_TIME.parseBest(
              time.replaceFirst(" (?=[+-])", "")
                  .replaceFirst("(?i) ?UTC$", "Z")
                  .replace(' ', 'T')
                  .replace(',', '.')
                  .replaceFirst("(:.*[+-]\\d\\d)$", "$1:00")
                  .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2"),
              OffsetDateTime::from,
              LocalDateTime::from);
      OffsetDateTime exact =
          parsed instanceof LocalDateTime local
              ? local.atZone(ZoneId.systemDefault()).toOffsetDateTime()
              : (OffsetDateTime) parsed;
      return new Moment.At(exact.toInstant().toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw mistake(
          "--at must be \"latest\" or look like 2026-03-01T14:30:00Z, not '" + time + "'");
    }
  }
}
