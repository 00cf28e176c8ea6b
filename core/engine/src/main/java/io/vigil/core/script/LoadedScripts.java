package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * The scripts that SCRIPT LOAD has cached, for replication. Sources have one byte per character.
 */
public record LoadedScripts(Scripting scripting) {
  /** Hears of the scripts that EVAL caches. */
  public interface Watcher {
    /** Precedes the script's run. */
    void cached(byte[] source);

    void flushed();
  }

  public void watch(Watcher watcher) {
    scripting.watch(watcher);
  }

  /** Caches a script as EVAL has done on another node; returns why it cannot, or null. */
  public String cache(byte[] source) {
    try {
      if (scripting.cache().bySource(Arguments.of(source), 0) == null) {
        scripting.add(source, false);
      }
      return null;
    } catch (CommandError error) {
      return error.text();
    }
  }

  /** Caches the source at {@code index} as EVAL does, with its limits and errors. */
  public void cacheAsEval(Arguments words, int index) {
    if (scripting.cache().bySource(words, index) == null) {
      scripting.load(words, index, false);
    }
  }

  /** True if the script with the digest at {@code index} is cached. */
  public boolean has(Arguments words, int index) {
    return scripting.cache().byDigest(words, index) != null;
  }

  /** The digest of the source at {@code index}. */
  public static String digest(Arguments words, int index) {
    return ScriptCache.digest(words.array(index), words.offset(index), words.length(index));
  }

  /** By digest. */
  public Map<String, String> sources() {
    Map<String, String> sources = new TreeMap<>();
    for (Script script : scripting.cache().kept()) {
      sources.put(script.sha(), new String(script.body(), StandardCharsets.ISO_8859_1));
    }
    return sources;
  }

  /** Caches a script that another node has accepted; returns why it does not compile, or null. */
  public String install(String sha, String source) {
    Script cached = scripting.cache().byDigest(Arguments.of(sha), 0);
    try {
      if (cached == null || !cached.kept()) {
        scripting.add(source.getBytes(StandardCharsets.ISO_8859_1), true);
      }
      return null;
    } catch (CommandError error) {
      return error.text();
    }
  }

  public void flush() {
    scripting.flush();
  }
}
