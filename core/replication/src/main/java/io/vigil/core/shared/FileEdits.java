package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Log;
import io.vigil.core.shared.LastChange.Source;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Finds the values that were edited in this node's configuration and ACL files since it last read
 * or wrote them. An edit holds on this node from the start, and is found again after a restart
 * until the group has taken it.
 */
final class FileEdits {
  /** Stands for {@code requirepass}, with its hash as the value. */
  static final String PASSWORD = "requirepass";

  /** What the files said when this node last read or wrote them. */
  final FileValues inFiles = new FileValues();

  final HeldEdits held;

  /** Is told each edit that begins to wait for a majority, and why. */
  BiConsumer<SharedRecord, String> onRefusal = (edit, why) -> {};

  /** Grows when the files or the pending edits change. */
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
  private final Log log;
  private final Map<String, SharedRecord> pending = new LinkedHashMap<>();

  /** Digests of the values at the start. */
  private final Map<String, String> atStart = new TreeMap<>();

  /** True on a new machine that restores a backup under a password of its own. */
  private boolean restoring;

  private boolean firstStart;
  private Predicate<String> outlastsRewrite = directive -> false;

  FileEdits(NodeFile file, LiveState live, Settings settings, Log log) {
    this.file = file;
    this.held = new HeldEdits(file);
    this.live = live;
    this.settings = settings;
    this.log = log;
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
    for (String name : names) {
      String value = values.get(name);
      atStart.put(name, digest(value));
      boolean followsPassword =
          newPassword && name.equals(LiveState.DEFAULT_USER) && !declaresDefaultUser();
      if (!first
          && !name.equals(PASSWORD)
          && !followsPassword
          && isEdited(name, value)
          && !corrects(name, value)) {
        pending.put(name, new SharedRecord(name, value));
      } else if (!name.equals(PASSWORD) || !newPassword) {
        remember(name, value);
      }
    }
    if (newPassword) {
      pending.put(PASSWORD, new SharedRecord(PASSWORD, values.get(PASSWORD)));
      live.requirePassword(values.get(PASSWORD));
    }
    noteLiveValues(name -> true);
    preferEditedPassword(newPassword, values.get(PASSWORD));
    pending.keySet().forEach(name -> held.removeIf(FileValues.namesIn(name)::contains));
    if (!pending.isEmpty()) {
      log.notice("Proposing edits of this node's files: " + String.join(", ", pending.keySet()));
    }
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
    FileValues now = FileValues.ofEntry(entry, value);
    List<String> names = FileValues.namesIn(entry);
    held.removeIf(names::contains);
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
   * The group has taken this user from the primary's ACL file. The same line in this node's file is
   * then no new edit, which would undo the commands that follow.
   */
  void afterPrimaryLoaded(String user, String rules) {
    if (settings.aclFile.isSet() && !holds(user)) {
      String read = file.digests.getOrDefault(user, List.of(digest(null))).get(0);
      file.digests.put(user, List.of(read, digest(rules)));
      file.saveLater();
    }
  }

  /** The ACL file has been edited to this line, which another node's ACL LOAD waits for. */
  void confirm(SharedRecord user) {
    inFiles.put(user.name(), user.value());
    held.add(user.name());
    remember(user.name(), user.value());
    version++;
    file.saveLater();
  }

  boolean isFirstStart() {
    return firstStart;
  }

  /** The files now have the live values of these entries. */
  private void noteLiveValues(Predicate<String> entries) {
    Map<String, String> values = values(live.users());
    Set<String> names = inFiles.names();
    names.addAll(values.keySet());
    names.remove(PASSWORD);
    names.stream().filter(entries).forEach(name -> inFiles.put(name, values.get(name)));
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

  /** Forgets the held edits that are in effect now, and differences that are only in spelling. */
  void compareWith(FileValues running, Predicate<String> isProvisional) {
    for (String name : inFiles.names()) {
      if (Kind.USER.includes(name)
          && !holds(name)
          && !inFiles.get(name).equals(running.get(name))) {
        FileValues saved = FileValues.ofEntry(name, live.rulesAfterSaving(Kind.USER.id(name)));
        if (inFiles.get(name).equals(saved.get(name))) {
          inFiles.set(name, running.get(name));
          version++;
        }
      }
    }
    Predicate<String> inEffect =
        name -> Objects.equals(inFiles.get(name), running.get(name)) && !isProvisional.test(name);
    held.removeIf(inEffect);
    file.notes
        .keySet()
        .removeIf(
            note ->
                note.startsWith(CORRECTION) && inEffect.test(note.substring(CORRECTION.length())));
    file.saveNotes();
  }

  /** Puts the users with which this node stopped into effect, except the edited ones. */
  void resumeUsers(Map<String, String> noted) {
    Set<String> names = new TreeSet<>(noted.keySet());
    names.addAll(live.users().keySet());
    names.removeIf(name -> !Kind.USER.includes(name) || holds(name));
    names.forEach(name -> live.apply(name, noted.get(name)));
  }

  /** A backup's old password must not lock the operator out of a new machine. */
  private boolean restoresWithPassword() {
    return settings.preloadFile.isSet() && settings.requirePass.isSet();
  }

  /** Data that a new machine has been given must not remove the password of its files. */
  void keepPasswordAgainst(String loadedRules) {
    UserParts loaded = UserParts.parse(loadedRules);
    String own = live.rulesOf(SharedUsers.DEFAULT);
    boolean unsaved = file.notes.remove(OPEN_DATA) != null;
    if (!(firstStart || unsaved) || restoring || loaded == null || !loaded.isOpen()) {
      if (unsaved) {
        file.saveLater();
      }
      return;
    }
    // A group logs the password at once. Any other server may crash before its first save.
    if (!settings.vigilGroup.isSet() && !UserParts.parse(own).isOpen()) {
      file.notes.put(OPEN_DATA, List.of("yes"));
    }
    if (settings.requirePass.isSet() && !declaresDefaultUser()) {
      restoring = true;
      pending.put(PASSWORD, new SharedRecord(PASSWORD, live.requiredPassword()));
      remember(PASSWORD, "");
    } else if (!UserParts.parse(own).isOpen()) {
      pending.put(LiveState.DEFAULT_USER, new SharedRecord(LiveState.DEFAULT_USER, own));
      remember(LiveState.DEFAULT_USER, loadedRules);
    }
    version++;
    file.saveLater();
  }

  private boolean declaresDefaultUser() {
    return settings.userLines.stream().anyMatch(line -> line.words().get(0).equals("default"));
  }

  /** A directive that only one of two versions has is no edit, unless it turns its feature on. */
  boolean isEdited(String name, String value) {
    List<String> known = file.digests.get(name);
    if (Kind.SETTING.includes(name) && (known == null || value == null)) {
      if (Kind.SETTING.id(name).equals(settings.vigilGroupNearCache.name())) {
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

  List<SharedRecord> all() {
    return List.copyOf(pending.values());
  }

  /** The pending edits of one entry. */
  List<SharedRecord> of(String entry) {
    return all().stream().filter(edit -> entryOf(edit).equals(entry)).toList();
  }

  /** The entry that an edit changes. */
  static String entryOf(SharedRecord edit) {
    return edit.name().equals(PASSWORD) ? LiveState.DEFAULT_USER : edit.name();
  }

  /** True if an edit of this entry is pending. */
  boolean holds(String entry) {
    return pending.containsKey(entry)
        || (entry.equals(LiveState.DEFAULT_USER) && pending.containsKey(PASSWORD));
  }

  /** These edits give way to the group's values, until a majority of the files has them. */
  void hold(List<SharedRecord> edits) {
    edits.forEach(edit -> held.add(edit.name()));
    settle(edits);
  }

  /** The group has taken these edits, or something newer. */
  void settle(List<SharedRecord> edits) {
    for (SharedRecord edit : edits) {
      if (pending.remove(edit.name()) != null) {
        remember(edit.name(), edit.value());
        version++;
      }
    }
    file.save();
  }

  /**
   * Holds the edits that one node may not make, and applies a pending {@code requirepass} to the
   * group's default user. True if it has held any.
   */
  boolean review(EditRules rules, Source source) {
    if (restoring && pending.containsKey(PASSWORD)) {
      return false;
    }
    List<SharedRecord> edits = all();
    for (SharedRecord edit : edits) {
      String objection = rules.objection(edit, source);
      if (objection != null) {
        refuse(edit, objection);
      } else if (edit.name().equals(PASSWORD)
          && !pending.containsKey(LiveState.DEFAULT_USER)
          && rules.entries().apply(LiveState.DEFAULT_USER) != null) {
        live.apply(LiveState.DEFAULT_USER, rules.rulesAfter(edit));
      }
    }
    return pending.size() < edits.size();
  }

  void refuse(SharedRecord edit, String why) {
    onRefusal.accept(edit, why);
    log.warning("This node's edit of " + FileDifferences.describe(edit.name()) + " waits. " + why);
    hold(List.of(edit));
  }

  /** A newer change of {@code entry} wins over its pending edits. */
  void supersede(String entry) {
    if (holds(entry)) {
      settle(of(entry));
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
    noteLiveValues(name -> written.test(name) && !isSetOutsideFile(name));
    file.save();
  }

  private boolean isSetOutsideFile(String name) {
    return !Kind.USER.includes(name)
        && outlastsRewrite.test(Kind.SETTING.includes(name) ? Kind.SETTING.id(name) : name);
  }

  /** ACL LOAD has replaced these live users. Each that differs from the group's is an edit. */
  void afterUsersRead(Entries entries, Predicate<String> read) {
    Map<String, String> users = live.users();
    Set<String> names = new TreeSet<>(entries.names(Kind.USER));
    names.addAll(names(users, Kind.USER::includes));
    pending.keySet().stream().filter(Kind.USER::includes).forEach(names::add);
    names.removeIf(read.negate());
    for (String name : names) {
      held.removeIf(FileValues.namesIn(name)::contains);
      if (holds(name) || !Objects.equals(users.get(name), entries.get(name))) {
        pending.put(name, new SharedRecord(name, users.get(name)));
      } else {
        remember(name, users.get(name));
      }
    }
    noteLiveValues(read);
    file.save();
  }

  private List<String> names(Map<String, String> values, Predicate<String> written) {
    Set<String> names = new TreeSet<>(values.keySet());
    names.addAll(file.digests.keySet());
    List<String> chosen = new ArrayList<>(names);
    chosen.removeIf(name -> !written.test(name) || pending.containsKey(name));
    return chosen;
  }
}
