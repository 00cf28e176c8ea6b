package io.vigil.core.sentinel.members;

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
 */
public record MemberReport(
    String sender, boolean canSave, MemberAgreement agreement, Map<String, String> standIns) {

  public static MemberReport parse(String text) {
    StateFields in = StateFields.parse(text);
    return new MemberReport(
        in.text("id"), in.counter("can-save") != 0, MemberAgreement.read(in), readStandIns(in));
  }

  public String encode() {
    StateFields out = new StateFields();
    out.put("id", sender);
    out.put("can-save", canSave ? 1 : 0);
    if (agreement != null) {
      agreement.write(out);
    }
    writeStandIns(out, standIns);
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
