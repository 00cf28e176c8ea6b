package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.FileContent;
import io.vigil.core.persist.store.GrowingFile;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.persist.store.StateFile;
import java.io.IOException;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * What one node remembers outside the dataset: its key, and digests of the values that its
 * configuration and ACL files held when it last read or wrote them.
 *
 * <pre>
 *   checksum of the rest
 *   key
 *   entry digest [digest ...]      any of these counts as unchanged
 *   config:vigil-note-NAME words   in a group
 * </pre>
 *
 * <p>The notes of users can number thousands. If the file is large, their changes go to a second
 * one, a {@link GrowingFile}, until that is as large or the node shuts down:
 *
 * <pre>
 *   the checksum of the file that is changed
 *   note NAME [words]              without words, the note is removed
 * </pre>
 */
final class NodeFile {
  private static final String NOTE = Kind.SETTING.entry("vigil-note-");
  private static final String CHANGE = "note ";
  private static final int KEY_BYTES = 32;
  private static final int DIGEST_DIGITS = 32;
  private static final long RETRY_MS = 5_000;

  /** By entry name. Empty if the file was missing or unusable. */
  final Map<String, List<String>> digests = new TreeMap<>();

  /** What the node of a group authenticates with, by name. */
  final Map<String, List<String>> notes = new TreeMap<>();

  private Map<String, List<String>> savedNotes = new TreeMap<>();
  private final Env env;
  private final Settings settings;
  private String key;
  private SnapshotMap<String> userNotes = SnapshotMap.empty();
  private SnapshotMap<String> savedUserNotes = userNotes;

  /** The checksum of the file; empty if it has to be written again, whatever it contains. */
  private String saved = "";

  private String savedPath = "";
  private int savedBytes;

  /** Null unless this run has written changes since it wrote the file. */
  private GrowingFile changes;

  /** True while there is more to save than the notes of users. */
  private boolean needsWhole;

  private boolean saving;
  private boolean savesAgain;
  private long retryAtMs = Long.MAX_VALUE;

  NodeFile(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
    String problem = env.disk().exists(path()) ? read() : null;
    if (problem != null) {
      env.log()
          .warning(
              "Ignoring "
                  + path()
                  + ": "
                  + problem
                  + ". Edits of this node's files since its last start count as older than any"
                  + " command.");
    }
    if (key == null) {
      byte[] random = new byte[KEY_BYTES];
      env.entropy().fill(random);
      key = HexFormat.of().formatHex(random);
    }
  }

  private String path() {
    return Sidecar.SHARED.path(settings);
  }

  /** What follows the checksum; null if that does not match. */
  static String bodyOf(String text) {
    String[] parts = text.split("\n", 2);
    return parts.length == 2 && parts[0].equals(PortableUsers.hash(parts[1])) ? parts[1] : null;
  }

  private String read() {
    String body;
    try {
      body = bodyOf(env.disk().readText(path()));
    } catch (IOException e) {
      return e.getMessage();
    }
    if (body == null) {
      return "it is damaged";
    }
    saved = PortableUsers.hash(body);
    savedPath = path();
    savedBytes = body.length();
    List<String> lines = List.of(body.split("\n"));
    key = lines.get(0);
    for (String line : lines.subList(1, lines.size())) {
      List<String> words = List.of(line.split(" "));
      if (!line.startsWith(NOTE)) {
        digests.put(words.get(0), words.subList(1, words.size()));
      }
    }
    notesIn(body)
        .forEach(
            (name, words) -> {
              if (isUserNote(name)) {
                putUserNote(name, String.join(" ", words));
              } else {
                notes.put(name, words);
              }
            });
    savedUserNotes = userNotes;
    if (env.disk().exists(changesPath())) {
      readChanges();
      saved = "";
      needsWhole = true;
    }
    return null;
  }

  private static boolean isUserNote(String name) {
    return Stream.of(NotedUsers.NOTE, KeptUsers.KEPT, KeptUsers.CHANGE).anyMatch(name::startsWith);
  }

  private String changesPath() {
    return Sidecar.SHARED_CHANGES.path(settings);
  }

  /** Changes of another version are left from a crash between its replacement and their removal. */
  private void readChanges() {
    try {
      Deque<String> lines = GrowingFile.read(env.disk(), changesPath());
      if (lines.remove().equals(saved)) {
        for (String line : lines) {
          String[] fields = line.substring(CHANGE.length()).split(" ", 2);
          putUserNote(fields[0], fields.length < 2 ? null : fields[1]);
        }
      }
    } catch (IOException e) {
      env.log()
          .warning(
              "Ignoring "
                  + changesPath()
                  + ": "
                  + e.getMessage()
                  + ". This node starts without the latest changes of its users.");
    }
  }

  /** Null if there is none. */
  String userNote(String name) {
    return userNotes.get(name);
  }

  /** A null {@code text} removes the note. */
  void putUserNote(String name, String text) {
    userNotes = userNotes.with(name, text);
  }

  /** Passes the names without the prefix. The action may change the notes. */
  void forEachUserNote(String prefix, BiConsumer<String, String> action) {
    userNotes.forEach(prefix, (name, text) -> action.accept(name.substring(prefix.length()), text));
  }

  static Map<String, List<String>> notesIn(String body) {
    Map<String, List<String>> found = new TreeMap<>();
    for (String line : body.split("\n", -1)) {
      if (line.startsWith(NOTE)) {
        List<String> words = List.of(line.substring(NOTE.length()).split(" "));
        found.put(words.get(0), words.subList(1, words.size()));
      }
    }
    return found;
  }

  /** Like {@link #saveLater}, but cheap if no note has changed. */
  void saveNotes() {
    needsWhole |= !notes.equals(savedNotes);
    if (needsWhole || userNotes != savedUserNotes) {
      write();
    }
  }

  String key() {
    return key;
  }

  /** A null {@code value} stands for an absent entry. */
  String digest(String value) {
    return value == null ? "-" : PortableUsers.hash(key + value).substring(0, DIGEST_DIGITS);
  }

  boolean hasFailed() {
    return retryAtMs != Long.MAX_VALUE;
  }

  boolean isSaving() {
    return saving;
  }

  /**
   * Blocks: for the start, and where a restart without the new digests could undo an operator's
   * command.
   */
  void save() {
    saveLater();
    env.offload().await(StateFile.LANE);
  }

  /** Writes the file in a job if it has changed. A failure is logged, and {@link #tick} retries. */
  void saveLater() {
    needsWhole = true;
    write();
  }

  /** Before a shutdown, so that a release which does not know the second file misses nothing. */
  void mergeChanges() {
    env.offload().await(StateFile.LANE);
    if (changes != null) {
      saveLater();
    }
  }

  private void write() {
    savesAgain = saving;
    if (saving) {
      return;
    }
    boolean mayAdd =
        !needsWhole
            && savedBytes >= GrowingFile.SMALL_BYTES
            && savedPath.equals(path())
            && (changes == null || changes.bytes() < savedBytes);
    if (mayAdd) {
      writeChanges();
    } else {
      writeWhole();
    }
    savedUserNotes = userNotes;
  }

  private void writeChanges() {
    StringBuilder lines = new StringBuilder(changes == null ? saved + "\n" : "");
    userNotes.changesSince(
        savedUserNotes,
        (name, before, text) ->
            lines.append(CHANGE + name + (text == null ? "" : " " + text) + "\n"));
    FileContent content = FileContent.of(Latin1.bytes(lines.toString()));
    GrowingFile present = changes;
    String path = changesPath();
    saving = true;
    env.offload()
        .submit(
            StateFile.LANE,
            () ->
                present == null
                    ? GrowingFile.write(env.disk(), path, content)
                    : present.add(env.disk(), content),
            (written, failure) -> {
              changes = written;
              saveEnded(failure);
            });
  }

  private void writeWhole() {
    StringBuilder lines = new StringBuilder(key).append('\n');
    digests.forEach(
        (name, each) -> lines.append(name).append(' ').append(String.join(" ", each)).append('\n'));
    notes.forEach(
        (name, each) -> lines.append(NOTE + name + " " + String.join(" ", each)).append('\n'));
    userNotes.forEach("", (name, text) -> lines.append(NOTE + name + " " + text).append('\n'));
    savedNotes = new TreeMap<>(notes);
    needsWhole = false;
    String checksum = PortableUsers.hash(lines.toString());
    if (checksum.equals(saved) && changes == null && savedPath.equals(path())) {
      return;
    }
    saved = checksum;
    savedPath = path();
    savedBytes = lines.length();
    changes = null;
    byte[] content = Latin1.bytes(checksum + "\n" + lines);
    String path = path();
    String outdated = changesPath();
    saving = true;
    env.offload()
        .run(
            StateFile.LANE,
            () -> {
              env.disk().replacePrivate(path, path + ".tmp", content);
              if (env.disk().exists(outdated)) {
                env.disk().delete(outdated);
                env.disk().syncDirectory(".");
              }
            },
            this::saveEnded);
  }

  private void saveEnded(Exception failure) {
    saving = false;
    if (failure == null) {
      retryAtMs = Long.MAX_VALUE;
    } else {
      if (retryAtMs == Long.MAX_VALUE) {
        env.log().warning("Cannot write " + path() + ": " + failure.getMessage() + ". Retrying.");
      }
      retryAtMs = env.clock().monotonicMs() + RETRY_MS;
      saved = "";
      savedBytes = 0;
    }
    if (savesAgain) {
      write();
    }
  }

  void tick() {
    if (!saving && env.clock().monotonicMs() >= retryAtMs) {
      saveLater();
    }
  }
}
