package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Log;
import io.vigil.core.role.Replication;
import io.vigil.core.role.Voters;
import io.vigil.core.session.Session;
import io.vigil.core.shared.FileMerge.Outcome;
import io.vigil.core.shared.LastChange.Source;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * On the primary: collects what the members' files say, and carries out {@link FileMerge}.
 *
 * <p>Outside a group there are no voters, and any replica can count as a member. There a majority
 * can only confirm a held edit, and must include the primary's own file.
 */
final class FileAgreement {
  private static final int ID_DIGITS = 12;

  private final SharedState state;
  private final Entries entries;
  private final Replication node;
  private final Voters voters;
  private final Log log;
  private final ValueChanges unmerged;

  /** By member. Each new primary is sent them again. */
  private final Map<String, FileValues> reports = new TreeMap<>();

  /** Why each of the majority's values could not take effect, as last logged. */
  private Map<String, String> refusals = new TreeMap<>();

  private boolean hasNewReport;
  private long mergedChanges;
  private long mergedView;

  /** The first base of an empty group that this node has founded, until it is stored; or null. */
  private MergeBase founding;

  FileAgreement(SharedState state, Replication node, Log log) {
    this.state = state;
    this.entries = state.entries;
    this.node = node;
    this.voters = new Voters(node);
    this.log = log;
    this.unmerged = new ValueChanges(entries);
  }

  private boolean isGroup() {
    return state.auth != null;
  }

  /** Voters and standbys, so that a switch of sites changes no majority. */
  List<String> members() {
    Collection<String> ids = isGroup() ? voters.names().keySet() : entries.names(Kind.NODE_KEY);
    return ids.stream().map(FileAgreement::shortened).sorted().toList();
  }

  String self() {
    return shortened(isGroup() ? node.voterId() : state.keys.ownEntry);
  }

  /** True once the primary can tell by this node's login that it is a member. */
  boolean mayReport() {
    return isGroup()
        ? state.auth.keys.hasKey(node.voterId())
        : entries.get(state.keys.ownEntry) != null;
  }

  /** Null unless a member has logged in on the session with its key. */
  String memberOf(Session session) {
    String id = isGroup() ? state.auth.logins.voterIdOf(session) : state.keys.presentedBy(session);
    return members().contains(shortened(id)) ? shortened(id) : null;
  }

  private static String shortened(String id) {
    return id.substring(Math.max(0, id.length() - ID_DIGITS));
  }

  void receive(String member, FileValues report) {
    reports.put(member, report);
    hasNewReport = true;
    unmerged.forget();
  }

  void forgetReports() {
    reports.clear();
    unmerged.forget();
  }

  /** Chance has picked the founder, so the other files may outvote its own. */
  void foundedEmpty() {
    founding = isGroup() ? MergeBase.of(state.edits.inFiles) : null;
  }

  /** The records that must accompany these changes, which the entries do not have yet. */
  List<SharedRecord> after(List<SharedRecord> changes, Source source) {
    List<SharedRecord> records = new ArrayList<>();
    for (SharedRecord change : changes) {
      if (!Kind.USER.includes(change.name()) && !Kind.SETTING.includes(change.name())) {
        continue;
      }
      FileValues after = FileValues.ofEntry(change.name(), change.value());
      List<String> all = FileValues.namesIn(change.name());
      List<String> changed = FileValues.changedBy(change, entries.get(change.name()));
      for (String name : changed.isEmpty() ? all : changed) {
        reports.values().forEach(report -> report.held.remove(name));
        // A provisioner that repeats its command must not make new nodes count as older ones.
        boolean repeated =
            changed.isEmpty()
                && source == Source.COMMAND
                && LastChange.read(entries, name, after.get(name)).source() == source;
        if (!repeated) {
          records.add(lastChange(name, after.get(name), source));
        }
      }
    }
    return records;
  }

  /** A deleted user that is in no file leaves no entry, so that short-lived users leak nothing. */
  private SharedRecord lastChange(String name, String value, Source source) {
    boolean gone =
        value == null
            || (value.equals(FileValues.NO_USER)
                && !state.bases.read(members()).has(name)
                && reports.values().stream().allMatch(report -> value.equals(report.get(name))));
    return gone
        ? new SharedRecord(LastChange.entryOf(name), null)
        : new LastChange(source, members()).record(name, value);
  }

  /** Call while this node may publish. It does nothing unless an input has changed. */
  void step() {
    if (hasNewReport || mergedChanges != entries.configChanges || mergedView != voters.version()) {
      List<String> members = members();
      reports.keySet().retainAll(members);
      MergeBase base = founding != null ? founding : state.bases.read(members);
      Set<String> changed =
          unmerged.take(List.of(members, founding != null, state.followsFirstGroup.getAsBoolean()));
      founding = null;
      if (2 * reports.size() > members.size()) {
        store(base, members, merge(base, members, changed));
      } else if (base.exists()) {
        store(base, members, List.of());
      }
      hasNewReport = false;
      mergedChanges = entries.configChanges;
      mergedView = voters.version();
    }
  }

  private void store(MergeBase base, List<String> members, List<SharedRecord> more) {
    if (isGroup()) {
      state.write(
          Stream.concat(base.records(members).stream(), more.stream())
              .filter(record -> !record.value().equals(entries.get(record.name())))
              .toList());
    }
  }

  /** The values that the group, the base or a report has, of these entries or else of all. */
  private Set<String> namesToMerge(Set<String> chosen, FileValues running, MergeBase base) {
    Set<String> names = running.names();
    if (chosen == null) {
      names.addAll(base.names());
      reports.values().forEach(report -> names.addAll(report.names()));
    } else {
      FileValues.namesIn(chosen).stream()
          .filter(name -> base.has(name) || reports.values().stream().anyMatch(r -> r.has(name)))
          .forEach(names::add);
    }
    names.removeIf(name -> running.get(name) == null);
    return names;
  }

  /**
   * Updates the base, and returns the records that must be stored with it.
   *
   * @param chosen the entries that have changed, or null for all
   */
  private List<SharedRecord> merge(MergeBase base, List<String> members, Set<String> chosen) {
    if (chosen != null) {
      chosen.addAll(refusals.keySet()); // Any change may have removed the reason.
    }
    FileValues running = FileValues.of(entries, chosen);
    Map<String, FileMerge> merges = new TreeMap<>();
    Set<String> changed = new TreeSet<>();
    List<SharedRecord> records = new ArrayList<>();
    for (String name : namesToMerge(chosen, running, base)) {
      FileMerge merge = snapshot(name, running.get(name), base, members.size());
      Outcome outcome = merge.decide();
      merges.put(name, merge);
      if (outcome == Outcome.APPLY) {
        changed.add(FileValues.entryOf(name));
      }
      if (outcome == Outcome.RECORD || merge.baseDigest() == null) {
        base.agree(name, merge.agreed());
      }
      if (outcome == Outcome.RECORD && hasUnknownCause(merge, members)) {
        records.add(new LastChange(Source.UNKNOWN, members).record(name, merge.running()));
      }
    }
    if (!state.followsFirstGroup.getAsBoolean()) {
      apply(changed, merges, base);
    }
    return records;
  }

  /** A difference that is older than the base may come from a command, and is kept like one. */
  private static boolean hasUnknownCause(FileMerge merge, List<String> members) {
    return merge.baseDigest() == null
        && !merge.running().equals(merge.agreed())
        && merge.change().members().stream().noneMatch(members::contains);
  }

  private FileMerge snapshot(String name, String running, MergeBase base, int members) {
    List<FileMerge.File> files = new ArrayList<>();
    reports.forEach(
        (member, report) -> {
          String value = report.get(name);
          if (value != null
              && !report.abstainsOn(name)
              && (isGroup() || value.equals(state.edits.inFiles.get(name)))) {
            files.add(new FileMerge.File(member, value, report.held.contains(name)));
          }
        });
    LastChange change = LastChange.read(entries, name, running);
    return new FileMerge(running, change, base.digestOf(name), files, members);
  }

  private void apply(Set<String> open, Map<String, FileMerge> merges, MergeBase base) {
    Map<String, String> refused = new TreeMap<>();
    // One setting can be the limit of another, so a refusal counts only without progress.
    for (int left = -1; left != open.size(); ) {
      left = open.size();
      refused.clear();
      for (String name : List.copyOf(open)) {
        String problem = change(name, merges, base);
        if (problem == null) {
          open.remove(name);
          log.notice("A majority of the files has changed " + FileDifferences.describe(name) + ".");
        } else {
          refused.put(name, problem);
        }
      }
    }
    refused.forEach(
        (name, problem) -> {
          if (!problem.equals(refusals.get(name))) {
            log.warning(
                "The files cannot change " + FileDifferences.describe(name) + ": " + problem);
          }
        });
    refusals = refused;
  }

  /**
   * Changes one entry; returns why that is refused, or null. The default user's passwords and
   * rights change together, since a mix of two files could admit more than either.
   */
  private String change(String entry, Map<String, FileMerge> merges, MergeBase base) {
    FileValues next = FileValues.ofEntry(entry, entries.get(entry));
    List<String> taken = new ArrayList<>();
    boolean disputed = false;
    for (String name : FileValues.namesIn(entry)) {
      FileMerge merge = merges.get(name);
      if (merge.agreed() == null) {
        disputed = true;
      } else if (!merge.change().mayBeByCommand()
          || (merge.decide() == Outcome.APPLY && !endsOverlap(name, merge))) {
        next.set(name, merge.agreed());
        taken.add(name);
      }
    }
    SharedRecord record = next.entry(entry);
    if (Kind.USER.includes(entry)) {
      record = state.retired.keepingCommands(record);
      if (FileValues.changedBy(record, entries.get(entry)).isEmpty()) {
        return "that would undo a command that has disabled the user, or retired or added a"
            + " password. Use ACL SETUSER or CONFIG SET requirepass.";
      }
    }
    if (disputed && UserParts.parse(record.value()).isOpen()) {
      return "they disagree about a default user that would need no password.";
    }
    String lockout = state.commands.lockoutByFile(record);
    String problem = lockout != null ? lockout : state.accept(record, Source.MAJORITY);
    if (problem == null) {
      taken.forEach(name -> base.agree(name, next.get(name)));
    }
    return problem;
  }

  private static boolean endsOverlap(String name, FileMerge merge) {
    return name.equals(FileEdits.PASSWORD)
        && List.of(merge.running().split(" ", -1)).contains(merge.agreed());
  }
}
