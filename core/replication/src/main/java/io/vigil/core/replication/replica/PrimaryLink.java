package io.vigil.core.replication.replica;

import io.vigil.core.base.Address;
import io.vigil.core.base.Numbers;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Entropy;
import io.vigil.core.env.IoError;
import io.vigil.core.env.Log;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Link;
import io.vigil.core.observe.FailoverTimeline;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.replication.ReplicaFormats;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.replica.ReplicaSide.LinkState;
import io.vigil.core.replication.sync.PayloadReceiver;
import io.vigil.core.replication.sync.SyncSource;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Session;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * One connection to the primary, from the first PING to the stream.
 *
 * <pre>
 *   opened: PING -> +PONG -> AUTH, REPLCONF listening-port, ip-address, capa -> PSYNC
 *     +CONTINUE [id]          -> the stream
 *     +FULLRESYNC id offset   -> $length or $EOF:mark, the payload -> the stream
 *     -ERR                    -> SYNC, the payload -> the stream, of unknown history
 * </pre>
 *
 * <p>Replies of the handshake are single lines; empty ones are signs of life. A link ends once, by
 * {@link #fail}, {@link #abandon} or the peer; afterwards nothing it still hears has an effect.
 */
final class PrimaryLink extends Link implements SyncSource {
  /** The offer of a node that recovers includes its view. */
  private static final int LONGEST_LINE = 8 * 1024;

  private static final byte[] ACK =
      "$8\r\nREPLCONF\r\n$3\r\nACK\r\n".getBytes(StandardCharsets.ISO_8859_1);

  /** Keepalives are replies to acknowledgements, which are sent every second. */
  private static final long KEEPALIVE_OVERDUE_MS = 1_300;

  /** A dial that took this long to fail is repeated at once. Also the time allowed for a PSYNC. */
  private static final long REDIAL_MS = 1_000;

  /** Null for a link to the primary itself. */
  final Address donor;

  private final ReplicaSide side;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final ArrayDeque<Step> expected = new ArrayDeque<>();
  private Phase phase = Phase.CONNECTING;
  private int database;
  private String id = ReplicationStream.NO_ID;
  private long initialOffset = -1;
  private boolean isOldPrimary;
  private boolean needsOthers;
  private boolean replied;

  /** PSYNC has named a position that this node may not have, so no stream may follow. */
  private boolean probes;

  /** Null unless this link asks for the outcome of a hand-over. */
  private PromotionProof promotion;

  private boolean isPromoted;
  private boolean getsKeepalives;
  private RedialCheck redialCheck;

  /** Null unless the primary is a Vigil node that knows positions. */
  private SyncOffer offer;

  private PayloadReceiver payload;
  private StreamApplier applier;
  private volatile int readLimit = StreamApplier.READ_BYTES;
  private Session session;

  private enum Phase {
    CONNECTING,
    LINES,
    PAYLOAD_HEADER,
    PAYLOAD,
    /**
     * All bytes of the payload are here; it is being loaded, and the primary keeps what follows.
     */
    LOADING,
    /**
     * The connection is gone, and so are the old data: the payload is loaded to its end all the
     * same, since nothing else is left to serve.
     */
    LOADING_UNCONNECTED,
    STREAM,
    ENDED
  }

  /** What a reply line of the handshake answers. */
  private enum Step {
    PING,
    NODE_KEY,
    AUTH,
    LISTENING_PORT,
    IP_ADDRESS,
    INFO,
    CAPABILITIES,
    PSYNC
  }

  PrimaryLink(ReplicaSide side, int database, Address donor) {
    super(side.env.clock());
    this.donor = donor;
    this.side = side;
    this.database = database;
  }

  Session session() {
    return session;
  }

  /** The database selected in the stream. */
  int database() {
    return session == null ? database : session.database();
  }

  PayloadReceiver payload() {
    return payload;
  }

  private Log log() {
    return side.log();
  }

  // ---- handshake

  @Override
  protected void onOpened() {
    if (phase != Phase.CONNECTING) {
      return;
    }
    log().notice("Non blocking connect for SYNC fired the event.");
    phase = Phase.LINES;
    side.enter(this, LinkState.HANDSHAKE);
    if (skipsAuth()) {
      introduce(side.links.credentials()); // The proof has shown that the primary replies.
    } else {
      expected.add(Step.PING);
      send("PING");
    }
    expectBytes();
  }

  private void send(String... words) {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(StandardCharsets.UTF_8);
    }
    sendCommand(bytes);
  }

  private void write(String text) {
    connection().output().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Override
  protected void onReceived(byte[] buffer, int offset, int length) {
    side.counters.receivedBytes += length;
    int at = offset;
    int end = offset + length;
    while (at < end && (phase == Phase.LINES || phase == Phase.PAYLOAD_HEADER)) {
      byte next = buffer[at++];
      if (next == '\n') {
        lineEnded();
      } else {
        line.write(next);
        if (line.size() > LONGEST_LINE) {
          log()
              .warning(
                  "The MASTER sent a line of more than %d bytes in the handshake, are you sure"
                      + " the host and port are right?",
                  LONGEST_LINE);
          fail(false);
        }
      }
    }
    if (at < end) {
      body(buffer, at, end - at);
    }
  }

  /** Goes on with what came while the stream was held back. */
  void goOn() {
    if (phase == Phase.STREAM) {
      applier.goOn();
    }
  }

  private void body(byte[] buffer, int offset, int length) {
    switch (phase) {
      case PAYLOAD -> {
        int taken = payload.take(buffer, offset, length);
        if (taken < length && phase != Phase.PAYLOAD) {
          body(buffer, offset + taken, length - taken);
        }
      }
      case STREAM -> {
        applier.apply(buffer, offset, length);
        readLimit = applier.readLimitAfter(length);
      }
      case LOADING -> payload.keep(buffer, offset, length);
      default -> {
        // The link has ended in the middle of this piece.
      }
    }
  }

  @Override
  public int readLimit() {
    return readLimit;
  }

  private void lineEnded() {
    String text = line.toString(StandardCharsets.ISO_8859_1);
    line.reset();
    if (text.endsWith("\r")) {
      text = text.substring(0, text.length() - 1);
    }
    if (text.isEmpty()) {
      return;
    }
    if (phase == Phase.PAYLOAD_HEADER) {
      payloadHeader(text);
    } else if (expected.isEmpty()) {
      log().warning("Unexpected line from MASTER in the handshake: " + text);
      fail(false);
    } else if (expected.peek() == Step.PSYNC && text.startsWith(SyncOffer.PREFIX)) {
      offer = SyncOffer.parse(text);
      side.group.offered(offer);
      if (probes && !side.group.isHandingOver()) {
        fail(true);
      }
    } else if (expected.peek() == Step.PSYNC && text.equals(SyncOffer.SENDS_KEEPALIVES)) {
      getsKeepalives = true;
    } else if (promotion != null
        && expected.peek() == Step.CAPABILITIES
        && !text.matches("[+-].*")) {
      promotion.read(text);
    } else {
      reply(expected.remove(), text);
    }
  }

  private void reply(Step step, String text) {
    replied = true;
    side.group.primaryReplies(true);
    boolean error = text.startsWith("-");
    switch (step) {
      case PING -> pinged(text);
      case NODE_KEY -> {} // If the primary does not know the key, the password decides.
      case AUTH -> {
        if (error) {
          log().warning("Unable to AUTH to MASTER: " + Credentials.withoutArguments(text));
          fail(false);
        }
      }
      case LISTENING_PORT -> {
        if (text.startsWith("-NOAUTH")) {
          lacksLogin(text);
        } else {
          optional(error, "listening-port", text);
        }
      }
      case IP_ADDRESS -> optional(error, "ip-address", text);
      case INFO -> {} // Its length or an error. The lines of its text follow.
      case CAPABILITIES -> {
        optional(error && !text.endsWith(Phrase.UNKNOWN_REPLCONF.text + ": version"), "capa", text);
        side.requestSync(connection().remoteAddress(), this::sendPsync);
      }
      case PSYNC -> psyncAnswered(text);
    }
  }

  private void optional(boolean error, String what, String text) {
    if (error) {
      log().notice("(Non critical) Master does not understand REPLCONF " + what + ": " + text);
    }
  }

  private void pinged(String text) {
    if (!text.startsWith("+")
        && !text.startsWith("-NOAUTH")
        && !text.startsWith("-NOPERM")
        && !text.startsWith("-" + Phrase.LOGIN_NEEDED.error(""))) {
      needsOthers = text.startsWith("-MASTERDOWN");
      log().warning("Error reply to PING from master: '" + text + "'");
      fail(false);
      return;
    }
    Credentials login = side.links.credentials();
    if (text.startsWith("-NOAUTH")) {
      login = login.orPassword(side.group.sharedPassword());
    }
    if (text.startsWith("-NOAUTH") && login.password() == null && login.nodeKey() == null) {
      lacksLogin(text);
      return;
    }
    log().notice("Master replied to PING, replication can continue...");
    introduce(login);
  }

  /** The handshake must end here, since a server closes a long command that precedes AUTH. */
  private void lacksLogin(String reply) {
    log().warning("The master refuses this replica: " + reply + " Set masterauth to its password.");
    fail(false);
  }

  private void introduce(Credentials login) {
    Settings settings = side.settings;
    if (sendNodeKey(login)) {
      expected.add(Step.NODE_KEY);
    }
    if (sendAuth(login)) {
      expected.add(Step.AUTH);
    }
    expected.add(Step.LISTENING_PORT);
    send("REPLCONF", "listening-port", Integer.toString(settings.announcedPort()));
    if (settings.replicaAnnounceIp.isSet()) {
      expected.add(Step.IP_ADDRESS);
      send("REPLCONF", "ip-address", settings.replicaAnnounceIp.get());
    }
    if (side.group.asksForOutcome()) {
      promotion = new PromotionProof();
      expected.add(Step.INFO);
      send("INFO", "replication");
    }
    expected.add(Step.CAPABILITIES);
    List<String> command =
        new ArrayList<>(
            List.of(
                "REPLCONF",
                "capa",
                "eof",
                "capa",
                "psync2",
                "capa",
                ReplicaFormats.VIGIL,
                "capa",
                ReplicaFormats.moduleCapability(side.persistence.types()),
                "capa",
                SyncOffer.CAPABILITY + side.claim().encode()));
    command.addAll(List.of("capa", SyncOffer.LINK_CAPABILITY + side.linkToken()));
    if (side.links.clusterNodeId != null) {
      command.addAll(List.of("capa", SyncOffer.NODE_CAPABILITY + side.links.clusterNodeId.get()));
    }
    String voter = side.group.voterStatus();
    if (voter != null) {
      command.addAll(List.of("capa", SyncOffer.VOTER_CAPABILITY + voter));
    }
    String rewind = side.rewind().capability();
    if (rewind != null) {
      command.addAll(List.of("capa", rewind));
    }
    if (!side.group.isHandingOver() && side.donors().isAvailable()) {
      command.addAll(List.of("capa", SyncOffer.DONOR_CAPABILITY));
    }
    if (side.space.loadsDiskless()) {
      command.addAll(List.of("capa", ReplicaFormats.VIGIL_DISKLESS));
    }
    // Valkey picks the RDB format by this. It goes last: Redis applies the rest, then rejects it.
    command.addAll(List.of("version", "9.0.0"));
    send(command.toArray(String[]::new));
  }

  private void sendPsync() {
    if (phase == Phase.LINES && side.group.isHandingOver()) {
      side.group.confirmSuccessor(this::sendPsync);
    } else {
      sendPsync(false);
    }
  }

  private void sendPsync(boolean failover) {
    if (phase != Phase.LINES) {
      return;
    }
    expected.add(Step.PSYNC);
    String knownId = "?";
    String from = "-1";
    Position end = side.group.interruptedHandOver();
    probes = end != null;
    if (probes) {
      knownId = end.replicationId();
      from = Long.toString(end.offset() + 1);
    } else if (side.isResumable()) {
      knownId = side.stream.id();
      from = Long.toString(side.stream.offset() + 1);
      log().notice("Trying a partial resynchronization (request " + knownId + ":" + from + ").");
    } else {
      log().notice("Partial resynchronization not possible (no cached master)");
    }
    isPromoted = promotion != null && promotion.continues(knownId, from);
    if (failover) {
      send("PSYNC", knownId, from, "FAILOVER");
    } else {
      send("PSYNC", knownId, from);
      expectBytes();
    }
  }

  // ---- the answer to PSYNC

  private void psyncAnswered(String text) {
    // A promoted successor gives these refusals too, so they must not end the hand-over.
    if ((probes || side.group.asksForOutcome())
        && text.matches("-(LOADING|BUSY|NOAUTH|NOPERM) .*")) {
      log().warning("The failover target does not say whether it has taken over: " + text);
      fail(false);
      return;
    }
    boolean accepted = text.startsWith("+FULLRESYNC") || text.startsWith("+CONTINUE");
    boolean continues =
        text.startsWith("+CONTINUE ") || (isPromoted && text.startsWith("+FULLRESYNC "));
    String continuedId = continues ? text.split(" ", -1)[1] : null;
    if (!side.group.psyncAnswered(accepted, offer, continuedId)) {
      return;
    }
    if (probes) {
      fail(true);
      return;
    }
    boolean diverged = side.rewind().isRequest(text);
    boolean referred = text.equals("-" + SyncOffer.USE_DONOR);
    if ((accepted || diverged || referred || text.startsWith("-ERR"))
        && !side.group.mayCopy(offer, !text.startsWith("+CONTINUE"))) {
      needsOthers = true;
      fail(false);
      return;
    }
    if (diverged) {
      side.rewind().start(text);
      fail(false);
    } else if (referred) {
      side.donors().referred();
      fail(true);
    } else if (text.startsWith("+FULLRESYNC")) {
      fullResynchronization(text);
    } else if (text.startsWith("+CONTINUE")) {
      partialResynchronization(text);
    } else if (text.startsWith("-NOMASTERLINK") || text.startsWith("-LOADING")) {
      log().notice("Master is currently unable to PSYNC but should be in the future: " + text);
      needsOthers = text.startsWith("-NOMASTERLINK");
      side.syncRefused(text.substring(1));
      fail(false);
    } else if (text.startsWith("-NOAUTH")) {
      lacksLogin(text);
    } else if (text.startsWith("-ERR")) {
      log().notice("Master does not support PSYNC or is in error state (reply: " + text + ")");
      log().notice("Retrying with SYNC...");
      isOldPrimary = true;
      write("SYNC\r\n");
      connection().flush();
      awaitPayload();
    } else {
      String remedy =
          text.startsWith("-NOPERM") ? ". The masteruser needs +ping +psync +replconf." : "";
      log().warning("Unexpected reply to PSYNC from master: " + text + remedy);
      fail(false);
    }
  }

  private void fullResynchronization(String text) {
    String[] words = text.split(" ", -1);
    try {
      if (words.length < 3 || words[1].length() != Entropy.ID_LENGTH) {
        throw new NumberFormatException();
      }
      initialOffset = Long.parseLong(words[2]);
      id = words[1];
      log().notice("Full resync from master: " + id + ":" + initialOffset);
      side.fullSyncOffered(offer, id);
      awaitPayload();
    } catch (NumberFormatException e) {
      log().warning("Master replied with wrong +FULLRESYNC syntax.");
      fail(false);
    }
  }

  private void partialResynchronization(String text) {
    log().notice("Successful partial resynchronization with master.");
    String newId = text.length() > 10 ? text.substring(10).trim() : "";
    if (newId.length() == Entropy.ID_LENGTH && !newId.equals(side.stream.id())) {
      side.historyRenamed(newId);
    }
    if (side.isWitness()) {
      // It shares no history with any node, and forgets what it has told the last primary.
      side.stream.newHistory(side.env.entropy().nextId());
    } else if (!side.stream.isActive()) {
      side.stream.activate();
    }
    side.lineage().follows(offer == null ? null : offer.start(), false);
    startStream();
    log().notice("MASTER <-> REPLICA sync: Master accepted a Partial Resynchronization.");
  }

  private void awaitPayload() {
    phase = Phase.PAYLOAD_HEADER;
    side.enter(this, LinkState.TRANSFER);
  }

  // ---- the payload

  private void payloadHeader(String text) {
    if (text.startsWith("-")) {
      log().warning("MASTER aborted replication with an error: " + text.substring(1));
      fail(!isOldPrimary); // A server that refuses both PSYNC and SYNC will do so again.
      return;
    }
    if (!text.startsWith("$")) {
      log()
          .warning(
              "Bad protocol from MASTER, the first byte is not '$' (we received '%s'), are you"
                  + " sure the host and port are right?",
              text);
      fail(true);
      return;
    }
    String mark = null;
    long length = -1;
    if (text.startsWith("$EOF:") && text.length() >= 5 + Entropy.ID_LENGTH) {
      mark = text.substring(5, 5 + Entropy.ID_LENGTH);
    } else {
      try {
        length = Long.parseLong(text.substring(1));
      } catch (NumberFormatException e) {
        log().warning("Bad protocol from MASTER, wrong payload length '" + text + "'");
        fail(true);
        return;
      }
    }
    if (!side.space.prepare()) {
      fail(false);
      return;
    }
    phase = Phase.PAYLOAD;
    boolean sameHistory = side.settings.replDisklessLoad.is("swapdb") && side.holdsDataOf(id);
    payload =
        PayloadReceiver.create(
            side, this, length, mark, id, side.space.loadsDiskless(), sameHistory);
    payload.start();
  }

  @Override
  public void payloadReceived() {
    if (phase == Phase.PAYLOAD) {
      phase = Phase.LOADING;
    }
  }

  @Override
  public void payloadLoaded(FileFacts facts) {
    if (phase == Phase.ENDED) {
      return;
    }
    side.newHistoryBegins(
        isOldPrimary ? side.env.entropy().nextId() : id, Math.max(0, initialOffset));
    database = Math.max(0, facts.streamDatabase());
    side.lineage().follows(offer == null ? null : offer.start(), true);
    side.group.viewReceived(facts.view());
    side.fullSyncLoaded.accept(facts);
    if (phase == Phase.LOADING_UNCONNECTED) {
      goOnElsewhere();
      return;
    }
    startStream();
    side.space.keepAsBase(payload.file(), facts.position());
    log().notice("MASTER <-> REPLICA sync: Finished with success");
    double seconds = (side.env.clock().monotonicMs() - createdMs) / 1e3;
    String effort = payload.receivedBytes() + " bytes, " + Numbers.fixed(seconds, 3) + " s";
    log().failoverStep(String.valueOf(side.role.primary()), FailoverTimeline.FULL_SYNC, effort);
    byte[] kept = payload.takeKept();
    payload = null;
    connection().resumeReading();
    if (kept.length > 0) {
      applier.apply(kept, 0, kept.length);
    }
  }

  /** True while dropping this link would leave the node without any data. */
  boolean loadsOnlyCopy() {
    return (phase == Phase.LOADING || phase == Phase.LOADING_UNCONNECTED) && payload.isAllThereIs();
  }

  /** True if the source has accepted the connection, and does not itself wait for other nodes. */
  boolean foundSource() {
    return !needsOthers && (wasOpened() || error() == IoError.TLS);
  }

  boolean hasReplied() {
    return replied;
  }

  boolean awaitsPsyncReply() {
    return expected.contains(Step.PSYNC);
  }

  boolean wasRefused() {
    return error() == IoError.REFUSED;
  }

  boolean isUnconnected() {
    return phase == Phase.LOADING_UNCONNECTED;
  }

  /** How long the source has kept this link waiting for its reply to PSYNC. */
  long waitedMs() {
    return phase == Phase.LINES ? side.nowMs() - createdMs : 0;
  }

  /** Closes the connection; the payload is still loaded to its end. */
  void disconnect(String reason) {
    connection().close(reason);
  }

  /** What follows the payload comes over another link. */
  private void goOnElsewhere() {
    phase = Phase.ENDED;
    payload = null;
    log().notice("MASTER <-> REPLICA sync: the data are loaded, but the link was lost meanwhile");
    side.historyHeld();
    side.lost(this, true);
  }

  @Override
  public void payloadRefused() {
    if (phase != Phase.ENDED) {
      fail(false);
    }
  }

  @Override
  public void payloadFailed(Exception failure) {
    if (phase == Phase.ENDED) {
      return;
    }
    side.payloadFailed(failure);
    if (failure instanceof RdbException rdb) {
      log()
          .warning(
              "Internal error in RDB reading offset " + rdb.offset() + " -> " + rdb.getMessage());
    }
    fail(true);
  }

  // ---- the stream

  private void startStream() {
    phase = Phase.STREAM;
    session = side.sessions.open(connection());
    session.becomePrimary(this::goOn);
    session.database(database);
    applier = new StreamApplier(side, session);
    side.connected(this);
    expectBytes();
    if (!isOldPrimary) {
      sendAcknowledgement();
    }
  }

  void sendAcknowledgement() {
    sendAcknowledgement(List.of());
  }

  void sendAcknowledgement(List<String> more) {
    if (isOldPrimary) {
      return;
    }
    long offset = side.group.acknowledgement();
    long saved = side.savedOffset();
    if (isClosed()) {
      return;
    }
    // At low load there is one for each write, so it is encoded without copies.
    ReplyWriter out = new ReplyWriter(connection().output());
    out.array((saved >= 0 ? 5L : 3L) + more.size());
    out.output().write(ACK);
    out.bulkInteger(offset);
    if (saved >= 0) {
      out.bulk("FACK");
      out.bulkInteger(saved);
    }
    for (int i = 0; i < more.size(); i++) {
      out.bulk(more.get(i).getBytes(StandardCharsets.UTF_8));
    }
    connection().flush();
  }

  boolean isHeldUp() {
    return phase == Phase.LOADING || (phase == Phase.STREAM && applier.isHeldUp());
  }

  /** Bytes received of the stream, applied or not. */
  long readOffset() {
    return side.stream.offset() + (applier == null ? 0 : applier.unappliedBytes());
  }

  /** Once a second. */
  void tick() {
    if (phase == Phase.STREAM) {
      sendAcknowledgement(getsKeepalives ? side.group.diskReport() : List.of());
    } else if (phase == Phase.PAYLOAD || phase == Phase.LOADING) {
      // An empty line: a sign of life that cannot be cut in two.
      write("\n");
      connection().flush();
    }
    if (phase == Phase.LOADING
        || phase == Phase.LOADING_UNCONNECTED
        || (phase == Phase.STREAM && applier.isFull())) {
      heard();
    }
  }

  @Override
  protected void onDrained() {
    if (session != null) {
      session.drained();
    }
  }

  // ---- network outages

  /** A full sync is not worth starting again, and a PSYNC FAILOVER must not be repeated. */
  @Override
  protected long toleratedSilenceMs() {
    if (isProving()) {
      return REPLY_OVERDUE_MS;
    }
    if (phase == Phase.STREAM) {
      return KEEPALIVE_OVERDUE_MS
          + (getsKeepalives ? 0 : side.settings.replPingReplicaPeriodSeconds.getInt() * 1000L);
    }
    boolean handsOver = expected.peek() == Step.PSYNC && side.group.isHandingOver();
    return phase == Phase.LINES && !expected.isEmpty() && !handsOver ? REPLY_OVERDUE_MS : UNLIMITED;
  }

  @Override
  protected void onOutageEnded() {
    if (phase == Phase.CONNECTING || phase == Phase.LINES) {
      log().notice("The MASTER is reachable again after a network outage.");
      fail(true);
    } else if (phase == Phase.STREAM && (redialCheck == null || !redialCheck.isPending())) {
      cancelRedialCheck();
      long silentSinceMs = lastHeardMs();
      redialCheck = new RedialCheck(side, side.role.primary(), () -> redial(silentSinceMs));
    }
  }

  private void redial(long silentSinceMs) {
    if (lastHeardMs() != silentSinceMs) {
      return;
    }
    log().notice("The link to the MASTER is " + AFTER_OUTAGE + ": replacing it.");
    end(AFTER_OUTAGE);
    // The primary keeps the backlog for this connection, so it must outlast the next PSYNC.
    connection().pauseReading();
    side.env.timers().schedule(REDIAL_MS, () -> close(AFTER_OUTAGE));
    side.lost(this, true);
  }

  private void cancelRedialCheck() {
    if (redialCheck != null) {
      redialCheck.cancel();
      redialCheck = null;
    }
  }

  // ---- the end

  /** A TLS port closes a plain connection without a word. */
  private void warnOfClosedHandshake(String reason) {
    boolean mayNeedTls = !replied && !side.settings.tlsReplication.get();
    log()
        .warning(
            "Master did not respond to command during SYNC handshake: "
                + (reason == null ? "connection lost" : reason)
                + (mayNeedTls ? ". If that is its TLS port, set tls-replication yes." : ""));
  }

  @Override
  protected void onClosed(String reason) {
    if (phase == Phase.ENDED) {
      releaseSession(reason);
      return;
    }
    switch (phase) {
      case CONNECTING -> side.dialFailed(reason);
      case LINES -> warnOfClosedHandshake(reason);
      case PAYLOAD_HEADER -> log().warning("I/O error reading bulk count from MASTER: " + reason);
      case PAYLOAD, LOADING -> payload.reportLoss(reason == null ? "connection lost" : reason);
      default -> {
        // A lost stream is reported by the side, which connects again.
      }
    }
    if (phase == Phase.LOADING && payload.isAllThereIs()) {
      phase = Phase.LOADING_UNCONNECTED;
      return;
    }
    boolean retry =
        phase == Phase.PAYLOAD_HEADER
            || phase == Phase.PAYLOAD
            || phase == Phase.LOADING
            || (phase == Phase.CONNECTING && side.nowMs() - createdMs() >= REDIAL_MS);
    end(reason);
    side.lost(this, retry);
  }

  /** Ends the link because something is wrong with it. */
  void fail(boolean retryAtOnce) {
    if (phase == Phase.ENDED) {
      return;
    }
    end("replication link failed");
    connection().close("replication link failed");
    side.lost(this, retryAtOnce);
  }

  /** Ends the link by order: nothing is tried again. */
  void abandon(String reason) {
    if (phase != Phase.ENDED) {
      end(reason);
      connection().close(reason);
    }
  }

  private void end(String reason) {
    phase = Phase.ENDED;
    cancelRedialCheck();
    if (payload != null) {
      payload.abandon();
      payload = null;
    }
    if (session != null) {
      database = session.database();
    }
    releaseSession(reason);
  }

  private void releaseSession(String reason) {
    if (session != null) {
      Session old = session;
      session = null;
      old.closed(reason);
    }
  }
}
