package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.persist.store.StateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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
 */
final class NodeFile {
  private static final String NOTE = Kind.SETTING.entry("vigil-note-");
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
  private String saved = "";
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
    saved = body;
    List<String> lines = List.of(saved.split("\n"));
    key = lines.get(0);
    for (String line : lines.subList(1, lines.size())) {
      List<String> words = List.of(line.split(" "));
      if (!line.startsWith(NOTE)) {
        digests.put(words.get(0), words.subList(1, words.size()));
      }
    }
    notes.putAll(notesIn(body));
    return null;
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
    if (!notes.equals(savedNotes)) {
      saveLater();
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
    savesAgain = saving;
    if (saving) {
      return;
    }
    StringBuilder lines = new StringBuilder(key).append('\n');
    digests.forEach(
        (name, each) -> lines.append(name).append(' ').append(String.join(" ", each)).append('\n'));
    notes.forEach(
        (name, each) -> lines.append(NOTE + name + " " + String.join(" ", each)).append('\n'));
    savedNotes = new TreeMap<>(notes);
    String text = lines.toString();
    if (text.equals(saved)) {
      retryAtMs = Long.MAX_VALUE;
      return;
    }
    byte[] content = (PortableUsers.hash(text) + "\n" + text).getBytes(StandardCharsets.ISO_8859_1);
    String path = path();
    saving = true;
    env.offload()
        .run(
            StateFile.LANE,
            () -> env.disk().replacePrivate(path, path + ".tmp", content),
            failure -> saveEnded(text, failure));
  }

  private void saveEnded(String text, Exception failure) {
    saving = false;
    if (failure == null) {
      saved = text;
      retryAtMs = Long.MAX_VALUE;
    } else {
      if (retryAtMs == Long.MAX_VALUE) {
        env.log().warning("Cannot write " + path() + ": " + failure.getMessage() + ". Retrying.");
      }
      retryAtMs = env.clock().monotonicMs() + RETRY_MS;
    }
    if (savesAgain) {
      saveLater();
    }
  }

  void tick() {
    if (!saving && env.clock().monotonicMs() >= retryAtMs) {
      saveLater();
    }
  }
}
