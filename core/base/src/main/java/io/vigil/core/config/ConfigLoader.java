package io.vigil.core.config;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.base.SplitArguments;
import io.vigil.core.config.Directive.Rule;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Host;
import io.vigil.core.env.Log;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reads configuration at start: a file, the standard input and the options of the command line, one
 * after the other, as if they were one text. The last line about a directive counts. What belongs
 * to others is collected for them: renamed commands and the lines of a Sentinel.
 */
public final class ConfigLoader {
  /** The first line of a file that {@code vigil join} replaces before each start. */
  public static final String REGENERATED_MARK =
      "# Written by `vigil join` at every start. Edits are lost.";

  /** {@code rename-command <from> <to>}; an empty {@code to} removes the command. */
  public record Renaming(String from, String to, Place place) {}

  /**
   * A line of configuration, for error texts.
   *
   * @param file where it stands; null for the standard input and the command line
   * @param number counted in its file, from 1
   * @param line the line without blanks at its ends
   */
  public record Place(String file, int number, String line) {
    /** The same place, with a line that may be shown. */
    public Place showing(String otherLine) {
      return new Place(file, number, otherLine);
    }
  }

  /** A {@code sentinel} directive; {@code words} without that word. */
  public record SentinelLine(List<String> words, Place place) {}

  /** A {@code user} directive: the user's name, then its rules. */
  public record UserLine(List<String> words, Place place) {}

  private static final int DEEPEST_INCLUDE = 16;
  private static final int MOST_FILES = 10_000;
  private static final int MOST_SHOWN_CHARS = 1000;

  /** The directives that are no settings. */
  private static final List<String> OTHERS =
      List.of("include", "rename-command", "user", "loadmodule", "sentinel");

  /** Former directives, which are read and ignored so that stored files still load. */
  private static final List<String> FORGOTTEN =
      List.of(
          "list-max-ziplist-entries",
          "list-max-ziplist-value",
          "lua-replicate-commands",
          "events-per-io-thread",
          "vigil-group-legacy-auth");

  private final ConfigRegistry registry;
  private final Settings settings;
  private final Disk disk;
  private final Host host;
  private final Log log;
  private final boolean sentinel;

  private final List<Renaming> renamings = new ArrayList<>();
  private final List<SentinelLine> sentinelLines = new ArrayList<>();
  private final Map<Directive, Place> lastSet = new LinkedHashMap<>();
  private String fileText = "";
  private String mainFile;
  private List<String> groupWarnings = List.of();
  private int depth;
  private int filesRead;
  private long costOfTexts;
  private boolean skipsInvalidLines;

  /** A line is wrong. */
  private static final class Malformed extends Exception {
    private static final long serialVersionUID = 1L;

    Malformed(String message) {
      super(message);
    }
  }

  /** A loader; {@code sentinel} says that the process is a Sentinel. */
  public ConfigLoader(ConfigRegistry registry, Disk disk, Host host, Log log, boolean sentinel) {
    this.registry = registry;
    this.settings = registry.settings();
    this.disk = disk;
    this.host = host;
    this.log = log;
    this.sentinel = sentinel;
  }

  /**
   * Reads everything.
   *
   * @param file path of the configuration file, or null
   * @param standardInput what came from the standard input, or null when it was not asked for
   * @param options lines made of the command line, possibly empty
   * @throws ConfigError when something is wrong; settings are then half changed
   */
  public void load(String file, String standardInput, String options) throws ConfigError {
    loadPart(file, standardInput, options);
    checkWhole();
  }

  /**
   * Like {@link #load}, for lines that will get more: directives may still lack or exclude others.
   */
  public void loadPart(String file, String standardInput, String options) throws ConfigError {
    StringBuilder text = new StringBuilder();
    if (file != null) {
      for (String match : files(file)) {
        appendLines(text, read(match, file));
      }
    }
    fileText = text.toString();
    mainFile = file;
    long linesOfFile = text.chars().filter(c -> c == '\n').count() + 1;
    if (standardInput != null) {
      log.warning("Reading config from stdin");
      try {
        appendLines(text, ConfigText.normalize(counted(standardInput)));
      } catch (IOException e) {
        throw new ConfigError("Fatal error, can't read config from stdin: " + e.getMessage());
      }
    }
    text.append('\n').append(options);
    settings.savePoints.startLoading();
    settings.vigilEventStream.loading(true);
    parse(text.toString(), file, linesOfFile);
    checkLogFile();
    settings.savePoints.endLoading();
    settings.vigilEventStream.loading(false);
  }

  /**
   * Reads another process's file and what it includes, and skips the lines that cannot be used.
   *
   * @throws IOException if the file itself cannot be read
   */
  public void loadValidLines(String file) throws IOException {
    skipsInvalidLines = true;
    fileText = ConfigText.read(disk, file);
    try {
      parse(fileText, file, Long.MAX_VALUE);
    } catch (ConfigError impossible) {
      throw new AssertionError(impossible);
    }
  }

  /** True if an argument, the standard input or an included file gave a directive its value. */
  public boolean isSetOutsideFile(String name) {
    Place place = lastSet.get(registry.directive(name));
    return place != null && (place.file() == null || !place.file().equals(mainFile));
  }

  /** True if the next start will not see what is written to the file. */
  public boolean isFileRegenerated() {
    return fileText.startsWith(REGENERATED_MARK);
  }

  /** True if a line gave this directive its value, even the default. */
  public boolean hasSet(Directive directive) {
    return lastSet.containsKey(directive);
  }

  /**
   * True if the user has set {@code appendonly} or {@code save}. CONFIG REWRITE appends the default
   * save points to any file, as in Redis, so those are nobody's choice.
   */
  public boolean choosesPersistence() {
    int mark = fileText.indexOf(ConfigFile.MARK);
    boolean generated =
        mark >= 0
            && settings.savePoints.isInitial()
            && !isSetOutsideFile("save")
            && fileText
                .substring(0, mark)
                .lines()
                .noneMatch(line -> line.matches("(?i)\\s*save\\s.*"));
    return hasSet(settings.appendOnly) || (hasSet(settings.savePoints) && !generated);
  }

  /** The decoded text of the file that was loaded, without what it includes. */
  public String fileText() {
    return fileText;
  }

  /** What is doubtful about the settings, or has no effect; for the log, once it is open. */
  public List<String> warnings() {
    return Stream.concat(groupWarnings.stream(), WithoutEffect.warning(lastSet).stream()).toList();
  }

  public List<Renaming> renamings() {
    return renamings;
  }

  public List<SentinelLine> sentinelLines() {
    return sentinelLines;
  }

  // ---- files

  /** The file itself, or the files that a pattern matches. */
  private List<String> files(String path) throws ConfigError {
    if (!FilePattern.hasWildcard(path)) {
      return List.of(path);
    }
    try {
      List<String> files =
          FilePattern.expand(disk, ConfigPath.parse(path, host.workingDirectory()));
      if (files.isEmpty()) {
        log.warning("No config file matches '" + path + "'");
      }
      return files;
    } catch (IOException e) {
      throw cannotOpen(path, e);
    }
  }

  private String read(String file, String pattern) throws ConfigError {
    try {
      if (++filesRead > MOST_FILES) {
        throw new IOException("more than " + MOST_FILES + " files are included");
      }
      return counted(ConfigText.read(disk, file));
    } catch (IOException e) {
      if (FilePattern.hasWildcard(pattern) && FilePattern.isDirectory(disk, file)) {
        log.warning("Skipping the directory '" + file + "', which matches '" + pattern + "'");
        return "";
      }
      throw cannotOpen(file, e);
    }
  }

  private String counted(String text) throws IOException {
    costOfTexts += ConfigText.cost(text);
    ConfigText.requireFit(disk, costOfTexts);
    return text;
  }

  private static ConfigError cannotOpen(String path, IOException reason) {
    return new ConfigError(
        "Fatal error, can't open config file '" + path + "': " + reason.getMessage());
  }

  /**
   * Keeps the last line of one source, such as a comment, from swallowing the first of the next.
   */
  private static void appendLines(StringBuilder text, String lines) {
    if (!text.isEmpty() && text.charAt(text.length() - 1) != '\n') {
      text.append('\n');
    }
    text.append(lines);
  }

  // ---- lines

  /** Reads lines, the first {@code linesOfFile} of which come from {@code file}. */
  private void parse(String text, String file, long linesOfFile) throws ConfigError {
    String[] lines = text.split("\n", -1);
    boolean rewritten = text.contains(ConfigFile.MARK);
    for (int i = 0; i < lines.length; i++) {
      String line = ConfigText.trim(lines[i]);
      Place place = new Place(i < linesOfFile ? file : null, i + 1, line);
      try {
        if (line.startsWith("#")) {
          checkComment(place);
        } else if (!line.isEmpty()) {
          parseLine(place, rewritten);
        }
      } catch (ConfigError e) {
        if (!skipsInvalidLines) {
          throw e;
        }
      }
    }
  }

  /** A comment ends only at LF, so after a lone CR it would swallow a directive. */
  private void checkComment(Place place) throws ConfigError {
    String[] parts = place.line().split("\r", -1);
    for (int i = 1; i < parts.length; i++) {
      String[] words = ConfigText.trim(parts[i]).split("\\s+", 2);
      if (words.length == 2 && isDirective(words[0])) {
        throw fatal(place, parts[0], "A directive follows this comment on the same line");
      }
    }
  }

  private boolean isDirective(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return registry.directive(name) != null || OTHERS.contains(lower) || FORGOTTEN.contains(lower);
  }

  private void parseLine(Place place, boolean rewritten) throws ConfigError {
    try {
      line(place);
    } catch (Malformed e) {
      throw fatal(place, shown(place), e.getMessage());
    }
    if (LineHints.misleads(place.line(), rewritten)) {
      throw fatal(place, "The value would be misread; put it in straight quotes if it is meant");
    }
  }

  /** A lone word in a file may be a password that has slipped to the next line. */
  private String shown(Place place) {
    String name = place.line().split("[^\\w.-]", 2)[0];
    String meant = isDirective(name) ? name : nearest(name.toLowerCase(Locale.ROOT));
    if (meant == null) {
      boolean lone = !place.line().contains(" ") && place.file() != null;
      return lone ? ShownLines.REDACTED : ShownLines.ofUnknown(place.line());
    }
    boolean isSecret =
        registry.isSensitive(meant) || (OTHERS.contains(meant) && !meant.equals("include"));
    return isSecret && !isDirective(name)
        ? ShownLines.ofUnknown(place.line())
        : ShownLines.of(place.line());
  }

  private void warn(Place place, String hint) {
    String source = place.file() == null ? "the configuration" : place.file();
    log.warning("Check line " + place.number() + " of " + source + ". " + hint);
  }

  /** What to print when the line at {@code place} (null: the whole) cannot be used. */
  public static ConfigError fatal(Place place, String reason) {
    return fatal(place, place == null ? null : ShownLines.of(place.line()), reason);
  }

  private static ConfigError fatal(Place place, String line, String reason) {
    String shown =
        line != null && line.length() > MOST_SHOWN_CHARS
            ? line.substring(0, MOST_SHOWN_CHARS) + "..."
            : line;
    String hint = place == null ? null : LineHints.of(place.line());
    String why = hint == null ? reason : reason + (reason.endsWith(".") ? " " : ". ") + hint;
    String where =
        place == null
            ? ""
            : "Reading the configuration file, at line "
                + place.number()
                + "\n>>> '"
                + shown
                + "'\n";
    String file = place == null || place.file() == null ? "" : "\nIn the file " + place.file();
    String banner = "\n*** FATAL CONFIG FILE ERROR (Redis " + RedisVersion.V8.text() + ") ***\n";
    return new ConfigError(banner + where + why + file, place == null ? why : shown + ": " + why);
  }

  private void line(Place place) throws Malformed, ConfigError {
    List<String> words = SplitArguments.of(place.line());
    if (words == null) {
      throw new Malformed("Unbalanced quotes in configuration line");
    }
    if (words.isEmpty()) {
      return;
    }
    String name = words.get(0).toLowerCase(Locale.ROOT);
    Directive directive = registry.directive(name);
    if (directive != null) {
      String before = settings.requirePass.get();
      assign(directive, words.subList(1, words.size()));
      if (!before.isEmpty() && !settings.requirePass.isSet()) {
        requireSameFile(lastSet.get(directive), place);
      }
      lastSet.put(directive, place);
      String hint = sentinel ? SentinelHints.ofDirective(directive) : null;
      if (hint != null) {
        warn(place, hint);
      }
    } else if (!FORGOTTEN.contains(name) || words.size() != 2) {
      other(name, words, place);
    }
  }

  /** An option may still remove the password, since it is written for this one start. */
  private static void requireSameFile(Place password, Place empty) throws Malformed {
    if (password != null && empty.file() != null && !empty.file().equals(password.file())) {
      throw new Malformed(
          "This empty requirepass would cancel the password that another file sets. Remove one of"
              + " the two lines.");
    }
  }

  private static void assign(Directive directive, List<String> values) throws Malformed {
    boolean multiple = directive.has(Rule.MULTIPLE);
    if (!multiple && values.size() != 1) {
      throw new Malformed(
          DurationUnit.explain(
              "wrong number of arguments", directive.name(), String.join(" ", values)));
    }
    List<String> words = values;
    if (multiple && values.size() == 1 && !values.get(0).isEmpty()) {
      words = SplitArguments.of(values.get(0));
      if (words == null) {
        throw new Malformed("Unbalanced quotes in configuration line");
      }
    }
    String error = directive.assign(words);
    if (error != null) {
      boolean lacksUnit = directive instanceof NumberDirective number && !number.hasOwnErrors();
      throw new Malformed(
          lacksUnit ? DurationUnit.explain(error, directive.name(), words.get(0)) : error);
    }
    if (directive instanceof NumberDirective
        || directive instanceof OutputLimits
        || directive instanceof SavePoints) {
      checkNumbers(directive, words);
    }
  }

  /** Redis reads a missing number as 0, which often means no limit, and lets a large one wrap. */
  private static void checkNumbers(Directive directive, List<String> words) throws Malformed {
    for (String word : words) {
      boolean noPoints = directive instanceof SavePoints && words.size() == 1;
      if (!noPoints && word.matches("(?i)[kmg]?b?")) {
        throw new Malformed("A number is missing");
      }
      if (word.matches("(?i)\\d{11,}gb?|\\d{14,}mb?|\\d{17,}kb?|\\d{21,}b?")) {
        throw new Malformed("The number is too large");
      }
    }
  }

  /** Directives that have no value of their own. */
  private void other(String name, List<String> words, Place place) throws Malformed, ConfigError {
    int count = words.size();
    if (name.equals("include") && count == 2) {
      include(words.get(1));
    } else if (name.equals("rename-command") && count == 3) {
      renamings.add(new Renaming(words.get(1), words.get(2), place));
    } else if (name.equals("user") && count >= 2) {
      settings.userLines.add(new UserLine(List.copyOf(words.subList(1, count)), place));
    } else if (name.equals("loadmodule") && count >= 2) {
      loadModule(words);
    } else if (name.equals("sentinel")) {
      sentinelLine(words.subList(1, count), place);
    } else if (name.contains(".") && suggestion(name).isEmpty()) {
      throw new Malformed(
          count < 2 ? "Module config specified without value" : Settings.missing(name, "modules"));
    } else {
      throw new Malformed("Bad directive or wrong number of arguments" + suggestion(name));
    }
  }

  /** The directive that a misspelled name resembles, or null. */
  private String nearest(String name) {
    Stream<String> known =
        Stream.concat(
            settings.all().stream().flatMap(each -> Stream.of(each.name(), each.alias())),
            OTHERS.stream());
    return Spelling.nearest(name, known.filter(Objects::nonNull));
  }

  private String suggestion(String name) {
    String nearest = nearest(name);
    return nearest == null || nearest.equals(name) || FORGOTTEN.contains(name)
        ? ""
        : ". Did you mean '" + nearest + "'?";
  }

  /** Accepts the lines with which Redis 8 and Redis Stack load what Vigil has built in. */
  private static void loadModule(List<String> words) throws Malformed {
    if (!words
        .get(1)
        .matches("(.*/)?(lib)?(rejson|json|redisbloom|redistimeseries|redisearch)\\.so")) {
      throw new Malformed(Settings.missing("loadmodule " + words.get(1), "loadable modules"));
    }
    if (words.size() > 2) {
      throw new Malformed(
          "This module is built in and takes no arguments. Use its directives instead, such as"
              + " bf-error-rate, ts-retention-policy or search-timeout");
    }
  }

  private void include(String path) throws ConfigError {
    if (depth == DEEPEST_INCLUDE) {
      throw new ConfigError(
          "Fatal error, '"
              + path
              + "' is included recursively or too deeply: at most "
              + DEEPEST_INCLUDE
              + " nested files");
    }
    depth++;
    try {
      for (String file : files(path)) {
        parse(read(file, path), file, Long.MAX_VALUE);
      }
    } finally {
      depth--;
    }
  }

  private void sentinelLine(List<String> words, Place place) throws Malformed {
    // The bare word is what the command line makes of --sentinel.
    if (words.isEmpty()) {
      return;
    }
    if (!sentinel) {
      throw new Malformed("sentinel directive while not in sentinel mode");
    }
    sentinelLines.add(new SentinelLine(List.copyOf(words), place));
  }

  // ---- the whole

  private void checkLogFile() throws ConfigError {
    if (!settings.logFile.isSet()) {
      return;
    }
    try {
      disk.append(settings.logFile.get()).close();
    } catch (IOException e) {
      throw fatal(null, "Can't open the log file: " + e.getMessage());
    }
  }

  private void checkWhole() throws ConfigError {
    if (settings.vigilGroup.isSet()) {
      if (sentinel) {
        throw fatal(
            lastSet.get(settings.vigilGroup),
            "vigil-group is for data nodes, which then need no Sentinel. Start vigil-server with"
                + " it, or remove the line.");
      }
      groupWarnings = new GroupSettings(settings, lastSet).apply();
    }
    if (sentinel) {
      checkLogin();
    }
    GroupSettings.requireGroupForDurability(settings);
    GroupSettings.checkReadPort(settings);
    GroupSettings.requireGroupForSite(settings);
    GroupSettings.checkWitness(settings);
    GroupSettings.requireGroupForNearCache(settings);
    GroupSettings.requireGroupForShards(settings);
    settings.vigilEventStream.refuseWithSlots(settings);
    for (Directive directive : settings.all()) {
      String why = directive.unavailable();
      if (why != null) {
        throw fatal(lastSet.get(directive), why);
      }
    }
    String address = settings.bindAddresses.malformed();
    if (address != null && (settings.port.get() != 0 || settings.tlsPort.get() != 0)) {
      throw fatal(lastSet.get(settings.bindAddresses), address);
    }
    if (settings.clusterEnabled.get() && settings.replicaOf.host() != null) {
      throw fatal(null, "replicaof directive not allowed in cluster mode");
    }
  }

  /** A Sentinel without its password would take a healthy primary for down. */
  private void checkLogin() throws ConfigError {
    List<String> options =
        sentinelLines.stream().map(line -> line.words().get(0).toLowerCase(Locale.ROOT)).toList();
    if (settings.masterAuth.isSet()
        && options.contains("monitor")
        && !options.contains("auth-pass")
        && !fileText.contains(ConfigFile.MARK)) {
      throw fatal(lastSet.get(settings.masterAuth), SentinelHints.ofDirective(settings.masterAuth));
    }
  }

  /** The absolute form of a path that is relative to the working directory, dots resolved. */
  public String absolute(String path) {
    return ConfigPath.absolute(path, host.workingDirectory());
  }
}
