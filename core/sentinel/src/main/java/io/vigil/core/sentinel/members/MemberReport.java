package io.vigil.core.sentinel.members;

import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.sentinel.config.StateFields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The request and the reply of SENTINEL SYNC-MEMBERS.
 *
 * @param canSave false while the sender cannot save its configuration, and so cannot vote
 * @param agreement the sender's durable state; null before it has a member list
 * @param standIns by voter, the new Sentinel that took over its address
 * @param inSync the in-sync set of the primary of {@code configEpoch}; null if it keeps none
 * @param idleIn the sender leads no failover in this or an earlier epoch
 */
public record MemberReport(
    String sender,
    boolean canSave,
    MemberAgreement agreement,
    Map<String, String> standIns,
    long configEpoch,
    InSyncSet inSync,
    long idleIn) {

  public static MemberReport parse(String text) {
    StateFields in = StateFields.parse(text);
    boolean hasSet = in.has("in-sync");
    return new MemberReport(
        in.text("id"),
        in.counter("can-save") != 0,
        MemberAgreement.read(in),
        readStandIns(in),
        hasSet ? Long.parseUnsignedLong(in.text("config-epoch")) : 0,
        hasSet ? InSyncSet.parse(in.text("in-sync")) : null,
        hasSet ? Long.parseUnsignedLong(in.text("idle-in")) : 0);
  }

  public String encode() {
    StateFields out = new StateFields();
    out.put("id", sender);
    out.put("can-save", canSave ? 1 : 0);
    if (agreement != null) {
      agreement.write(out);
    }
    writeStandIns(out, standIns);
    if (inSync != null) {
      out.put("config-epoch", Long.toUnsignedString(configEpoch));
      out.put("in-sync", inSync.encode());
      out.put("idle-in", Long.toUnsignedString(idleIn));
    }
    return out.encode();
  }

  static void writeStandIns(StateFields out, Map<String, String> standIns) {
    out.putAll("displaced", standIns.keySet());
    out.putAll("stand-ins", standIns.values());
  }

  static Map<String, String> readStandIns(StateFields in) {
    List<String> displaced = in.all("displaced");
    List<String> successors = in.all("stand-ins");
    if (displaced.size() != successors.size()) {
      throw new IllegalArgumentException("expected one stand-in per displaced voter");
    }
    Map<String, String> standIns = new LinkedHashMap<>();
    for (int i = 0; i < displaced.size(); i++) {
      standIns.put(displaced.get(i), successors.get(i));
    }
    return standIns;
  }
}
