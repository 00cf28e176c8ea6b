package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the values that were edited in this node's configuration and ACL files since it last read
 * or wrote them. An edit changes nothing by itself: it is held until {@link FileAgreement} finds it
 * in a majority of the files.
 */
final class FileEdits {
  /** Stands for {@code requirepass}, with its hash as the value. */
  static final String PASSWORD = "requirepass";

  /** What the files said when this node last read or wrote them. */
  final FileValues inFiles = new FileValues();

  final HeldEdits held;

  /** The values that another node's ACL LOAD has changed. This node's file may have them by now. */
  final Set<String> unread = new TreeSet<>();

  /** The default user with a new machine's password, until it is published; otherwise null. */
  SharedRecord keptPassword;

  /** Grows when {@link #inFiles} or {@link #unread} changes. */
  long version;

  /** True if CONFIG REWRITE has written the file, which copies requirepass into a user line. */
  boolean rewritten;

  /** A note for each value that the group has ignored: the digest that the other files agree on. */
  private static final String CORRECTION = "correction-";

  /** A note with the digests of requirepass and the default user when the former was edited. */
  private static final String EDITED_PASSWORD = "edited-password";

  /** A note that stays until the data files have the password that the first start has kept. */
  private static final String OPEN_DATA = "open-data";

  private final NodeFile file;
  private final LiveState live;
  private final Settings settings;

  /** Digests of the values at the start. */
  private final Map<String, String> atStart = new TreeMap<>();

  /** True on a new machine that restores a backup under a password of its own. */
  private boolean restoring;

  private boolean firstStart;
  private Predicate<String> outlastsRewrite = directive -> false;

  FileEdits(NodeFile file, LiveState live, Settings settings) {
    this.file = file;
    this.held = new HeldEdits(file);
    this.live = live;
    this.settings = settings;
  }

  /** Says which directives come from arguments or included files, which a rewrite leaves alone. */
  void outlastsRewrite(Predicate<String> directives) {
    outlastsRewrite = directives;
  }

  private Map<String, String> values(Map<String, String> users) {
    Map<String, String> values = live.settings();
    values.putAll(users);
    values.put(PASSWORD, live.requiredPassword());
    return values;
  }

  /** Call while the live state is still that of the files. */
  void find() {
    Map<String, String> values = values(live.users());
    boolean first = file.digests.isEmpty();
    firstStart = first;
    restoring = first && restoresWithPassword();
    // The operator's own line for the default user wins. With an ACL file, that user is the edit.
    boolean newPassword =
        !settings.aclFile.isSet()
            && (!declaresDefaultUser() || restoring || (rewritten && settings.requirePass.isSet()))
            && (first ? restoring : isEdited(PASSWORD, values.get(PASSWORD)));
    Set<String> names = new TreeSet<>(values.keySet());
    names.addAll(file.digests.keySet());
    List<String> corrected = new ArrayList<>();
    List<String> edits = new ArrayList<>();
    for (String name : names) {
      String value = values.get(name);
      atStart.put(name, digest(value));
      boolean followsPassword =
          newPassword && name.equals(LiveState.DEFAULT_USER) && !declaresDefaultUser();
      boolean edited =
          name.equals(PASSWORD) ? newPassword : !first && !followsPassword && isEdited(name, value);
      if (edited) {
        (corrects(name, value) ? corrected : edits).add(name);
      }
      remember(name, value);
    }
    // The password is also a part of the default user, whose entry has the last word.
    if (corrected.contains(LiveState.DEFAULT_USER)) {
      edits.remove(PASSWORD);
    }
    held.remove(FileValues.namesIn(corrected));
    held.add(edits);
    if (newPassword) {
      live.requirePassword(values.get(PASSWORD));
    }
    noteLiveValues(name -> true);
    preferEditedPassword(newPassword, values.get(PASSWORD));
    file.save();
  }

  /** An edited requirepass overrides the default user's line at later starts too. */
  private void preferEditedPassword(boolean edited, String hash) {
    List<String> both = List.of(atStart.get(PASSWORD), atStart.get(LiveState.DEFAULT_USER));
    if (edited && declaresDefaultUser()) {
      file.notes.put(EDITED_PASSWORD, both);
    } else if (!both.equals(file.notes.get(EDITED_PASSWORD))) {
      file.notes.remove(EDITED_PASSWORD);
    } else if (!Objects.toString(inFiles.get(PASSWORD), "").contains(hash)) {
      inFiles.set(PASSWORD, "#" + hash);
    }
  }

  /** A file that goes back from an ignored value to the agreed one must revert no command. */
  private boolean corrects(String entry, String value) {
    List<String> agreed = file.notes.remove(CORRECTION + entry);
    FileValues now =
        FileValues.ofEntry(
            entry, entry.equals(PASSWORD) ? (value.isEmpty() ? "nopass" : "#" + value) : value);
    List<String> names = FileValues.namesIn(entry);
    return agreed != null
        && agreed.equals(names.stream().map(now::get).map(FileValues::digest).toList());
  }

  void noteIgnored(String entry, MergeBase base) {
    List<String> agreed = FileValues.namesIn(entry).stream().map(base::digestOf).toList();
    if (agreed.stream().allMatch(Objects::nonNull)) {
      file.notes.put(CORRECTION + entry, agreed);
    }
  }

  /**
   * The group has taken this user from an ACL file. The same line in this node's file is then no
   * new edit, which would undo the commands that follow.
   */
  void afterGroupLoaded(String user, String rules) {
    FileValues loaded = FileValues.ofEntry(user, rules);
    for (String name : FileValues.namesIn(user)) {
      if (!Objects.equals(inFiles.get(name), loaded.get(name)) && unread.add(name)) {
        version++;
      }
    }
    if (settings.aclFile.isSet()) {
      String read = file.digests.getOrDefault(user, List.of(digest(null))).get(0);
      file.digests.put(user, List.of(read, digest(rules)));
      file.saveLater();
    }
  }

  boolean isFirstStart() {
    return firstStart;
  }

  /** The files now have the live values of these entries. */
  private void noteLiveValues(Predicate<String> entries) {
    Map<String, String> values = values(live.users());
    Set<String> names = inFiles.names();
    names.addAll(values.keySet());
    names.addAll(unread);
    names.remove(PASSWORD);
    names.stream().filter(entries).forEach(name -> note(name, values.get(name)));
    // A rewritten file has both requirepass and a line for the default user. If they disagree,
    // only the file's history tells which is meant, so it has no say.
    String passwords = inFiles.get(PASSWORD);
    if (rewritten
        && !settings.aclFile.isSet()
        && passwords != null
        && !passwords.contains(values.get(PASSWORD))) {
      inFiles.put(PASSWORD, null);
    }
    version++;
  }

  private void note(String entry, String value) {
    inFiles.put(entry, value);
    FileValues.namesIn(entry).forEach(unread::remove);
  }

  /** The values that the files have, or of which this node keeps a note. */
  Set<String> names() {
    Set<String> names = inFiles.names();
    names.addAll(held.names());
    file.notes.keySet().stream()
        .filter(note -> note.startsWith(CORRECTION))
        .forEach(note -> names.add(note.substring(CORRECTION.length())));
    return names;
  }

  /** Forgets those held edits that are in effect now, and differences that are only in spelling. */
  void compareWith(FileValues running, Set<String> names) {
    for (String name : names) {
      if (Kind.USER.includes(name)
          && inFiles.has(name)
          && !inFiles.get(name).equals(running.get(name))) {
        FileValues saved = FileValues.ofEntry(name, live.rulesAfterSaving(Kind.USER.id(name)));
        if (inFiles.get(name).equals(saved.get(name))) {
          inFiles.set(name, running.get(name));
          version++;
        }
      }
    }
    List<String> inEffect =
        names.stream()
            .filter(name -> Objects.equals(inFiles.get(name), running.get(name)))
            .toList();
    held.remove(inEffect);
    inEffect.forEach(name -> file.notes.remove(CORRECTION + name));
    file.saveNotes();
  }

  /** Puts the users with which this node stopped into effect. */
  void resumeUsers(Map<String, String> noted) {
    Set<String> names = new TreeSet<>(noted.keySet());
    names.addAll(live.users().keySet());
    names.removeIf(name -> !Kind.USER.includes(name));
    names.forEach(name -> live.apply(name, noted.get(name)));
  }

  /** A backup's old password must not lock the operator out of a new machine. */
  private boolean restoresWithPassword() {
    return settings.preloadFile.isSet() && settings.requirePass.isSet();
  }

  /** Data that a new machine has been given must not remove the password of its files. */
  void keepPasswordAgainst(String loadedRules) {
    UserParts loaded = UserParts.parse(loadedRules);
    UserParts own = UserParts.parse(live.rulesOf(SharedUsers.DEFAULT));
    boolean unsaved = file.notes.remove(OPEN_DATA) != null;
    boolean restores = restoring && !settings.aclFile.isSet();
    if ((firstStart || unsaved)
        && loaded != null
        && !own.isOpen()
        && (restores || loaded.isOpen())) {
      // A group logs the password at once. Any other server may crash before its first save.
      if (!settings.vigilGroup.isSet()) {
        file.notes.put(OPEN_DATA, List.of("yes"));
      }
      boolean onlyPassword = restores || (settings.requirePass.isSet() && !declaresDefaultUser());
      UserParts kept = onlyPassword ? loaded.with(EnumSet.of(UserParts.Part.PASSWORDS), own) : own;
      keptPassword = new SharedRecord(LiveState.DEFAULT_USER, kept.rules());
      live.apply(LiveState.DEFAULT_USER, kept.rules());
      held.add(List.of(onlyPassword ? PASSWORD : LiveState.DEFAULT_USER));
      version++;
    }
    file.saveLater();
  }

  /** True if this node's own value of an entry is in effect instead of the shared one. */
  boolean keeps(String entry) {
    return keptPassword != null && keptPassword.name().equals(entry);
  }

  private boolean declaresDefaultUser() {
    return settings.userLines.stream().anyMatch(line -> line.words().get(0).equals("default"));
  }

  /** A directive that only one of two versions has is no edit, unless it turns its feature on. */
  boolean isEdited(String name, String value) {
    List<String> known = file.digests.get(name);
    if (Kind.SETTING.includes(name) && (known == null || value == null)) {
      if (Kind.SETTING.id(name).equals(settings.vigilGroupNearCache.name())
          || Kind.SETTING.id(name).equals(settings.vigilEventStream.name())) {
        return value != null && !value.isEmpty();
      }
      if (Kind.SETTING.id(name).equals(settings.vigilShardsSplitMset.name())) {
        return "yes".equals(value);
      }
      return Kind.SETTING.id(name).equals(settings.vigilGroupDurability.name())
          && settings.durability() != Durability.ALWAYS;
    }
    return known == null ? value != null : !known.contains(digest(value));
  }

  /** Files and versions differ in whether they spell out {@code sanitize-payload}, the default. */
  private String digest(String value) {
    return file.digest(value == null ? null : value.replace(" sanitize-payload ", " "));
  }

  private void remember(String name, String value) {
    if (value == null) {
      file.digests.remove(name);
    } else {
      file.digests.put(name, List.of(digest(value)));
    }
  }

  /** The live values of these entries are about to be written. A crash may leave either file. */
  void beforeWrite(Predicate<String> written) {
    Map<String, String> values = values(live.usersAfterSaving());
    for (String name : names(values, written)) {
      Set<String> either = new TreeSet<>(file.digests.getOrDefault(name, List.of(digest(null))));
      either.add(digest(values.get(name)));
      file.digests.put(name, List.copyOf(either));
    }
    file.save();
  }

  void afterWrite(Predicate<String> written) {
    Map<String, String> values = values(live.usersAfterSaving());
    for (String name : names(values, written)) {
      remember(name, values.get(name));
      if (isSetOutsideFile(name)) {
        file.digests.put(name, List.of(digest(values.get(name)), atStart.get(name)));
      }
    }
    noteLiveValues(
        name -> written.test(name) && !isSetOutsideFile(name) && !outlastsFailover(name));
    file.save();
  }

  /** A Sentinel rewrites the configuration in a failover, which must not stop a rollout. */
  private boolean outlastsFailover(String entry) {
    return !settings.vigilGroup.isSet()
        && !(Kind.USER.includes(entry) && settings.aclFile.isSet())
        && FileValues.namesIn(entry).stream().anyMatch(held::contains);
  }

  private boolean isSetOutsideFile(String name) {
    return !Kind.USER.includes(name)
        && outlastsRewrite.test(Kind.SETTING.includes(name) ? Kind.SETTING.id(name) : name);
  }

  /**
   * ACL LOAD has put these users of this node's file into effect; see {@link UserLoads#entriesOf}.
   */
  void afterUsersRead(Map<String, String> users) {
    Set<String> names = inFiles.names();
    names.addAll(unread);
    names.addAll(file.digests.keySet());
    Set<String> read = UserLoads.entriesOf(users, names);
    held.remove(FileValues.namesIn(read));
    for (String name : read) {
      remember(name, users.get(name));
      note(name, users.get(name));
    }
    version++;
    file.save();
  }

  private List<String> names(Map<String, String> values, Predicate<String> written) {
    Set<String> names = new TreeSet<>(values.keySet());
    names.addAll(file.digests.keySet());
    List<String> chosen = new ArrayList<>(names);
    chosen.removeIf(written.negate());
    return chosen;
  }
}
