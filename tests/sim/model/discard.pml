/*
 * A node gives up acknowledged entries only for a copy that includes them. The exceptions are a forced
 * promotion, and a recovery that has waited for the node in vain; it then saves them and reports the loss.
 * Run it with ./check discard.
 *
 * Nodes 0 to 2 vote, and with NODES=4 there is a non-voter. All begin with one committed, fsynced entry.
 * The second entry revokes a login. Each step picks the nodes that can reach each other, which covers
 * partitions, partial healing and any order of starts. From every state, healing must restore service.
 *
 * An election is one step here; recovery.pml interleaves the votes. Changes of voters, lost voter files,
 * a second forced promotion, the first start and the time limits of a shutdown are left to the simulator.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define READINESS     1  /* a node is ready only once it has a primary's data */
#define LAST_COPY     2  /* SIGTERM waits until another voter has the data */
#define DROP_FIRST    3  /* without room for two copies, a full sync drops the old one and needs no disk */
#define KEEP_POSITION 4  /* the node then still reports what it has acknowledged */
#define TRUNCATE_TAIL 5  /* garbage after the fsynced end costs only that tail */
#define DAMAGE_COUNTS 6  /* a damaged node is not an empty one */
#define NON_VOTERS    7  /* a recovery also compares the copies of non-voters */
#define AWAIT_REFUSED 8  /* it waits for an absent node even if connections to that are refused */
#define LATEST_USERS  9  /* it takes the latest users that any participant has saved */
#define SAVE_LOST     10 /* a node saves its data if the source has recorded a loss since */
#define GENERATION    11 /* no election leaves its view's generation */
#define BOTH_WAYS     12 /* a request spreads a later generation, as a reply does */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

/* The values of FAULTS. All but POWER_CUTS are at the level memory. */
#define CRASHES     1
#define ROLLING     2 /* a node is killed only while all are ready */
#define SIGTERMS    3 /* nodes are told to stop at any time */
#define SMALL_DISKS 4 /* crashes, and neither memory nor disk holds a second copy */
#define POWER_CUTS  5 /* at everysec, with garbage tails and damaged files */
#define FORCED      6 /* crashes, and one CONSISTENCY ACCEPT-LOSS */
#define ORDERLY (FAULTS == ROLLING || FAULTS == SIGTERMS)

#ifndef FAULTS
#define FAULTS CRASHES
#endif
#ifndef NODES
#define NODES 3
#endif
#ifndef ELECTIONS
#define ELECTIONS 2 /* at most 5 */
#endif
#ifndef ENTRIES
#define ENTRIES 2 /* at most 3 */
#endif
#ifndef RESTARTS
#define RESTARTS 3
#endif

#define ALL          ((1 << NODES) - 1)
#define HAS(set, n)  ((set) >> (n) & 1)
#define SIZE(set)    (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))
#define LAST(set)    ((set) >= 4 -> 4 : ((set) >= 2 -> 2 : (set)))
#define MAX(a, b)    ((a) > (b) -> (a) : (b))
#define EACH(n)      for (n : 0 .. NODES - 1)

/* A position is an epoch and a set of entries, in which later ones have higher bits. 0 is no data. */
#define AT(epoch, log) ((epoch) << 3 | (log))
#define EPOCH(at)      ((at) >> 3)
#define LOG(at)        ((at) & 7)
#define FORCED_EPOCH   8
#define GEN(epoch)     ((epoch) / FORCED_EPOCH)
#define REVOCATION     2

#define VOTERS(epoch)        (GEN(epoch) -> forced : 7)
#define MAJORITY(set, epoch) (GEN(epoch) -> ((set) & forced) != 0 : SIZE((set) & 7) >= 2)
#define VIEW(n)              EPOCH((held[n] -> held[n] : remembered[n]))
#define REPORTED(n)          MAX(held[n], acknowledged[n])

byte held[NODES] = AT(1, 1);
byte acknowledged[NODES] = AT(1, 1); /* in this run */
byte remembered[NODES] = AT(1, 1);   /* the furthest that it has ever held */
byte promised[NODES] = 1;
byte lossEpoch[NODES];               /* in its view */
byte inherited[NODES] = 1;           /* the entries before its log's last marker */
bit revoked[NODES];                  /* in the users that belong to its data */
bit savedRevoked[NODES];             /* in its state file, which older data do not overwrite */

/* Sets of nodes. */
byte leading = 1;
byte wrote = 1; /* it was the primary of its log's epoch, in this run */
byte amnesic, damaged, forced;

byte entries = 1, elections, restarts;

/* History, for the assertions only. */
byte committedIn[3]; /* each entry's first epoch with a majority, or 0 */
byte owed[2];        /* each generation's committed entries, less its recorded losses */
byte informed;       /* the nodes that have had contact with the later generation */
bit revokedForGood;  /* a majority has acknowledged the revocation */
bit timedOut;        /* a recovery has stopped waiting for a node */
bit corrupted;       /* fsynced bytes have been damaged */

/* Valid within one step. */
hidden byte i, j, k, lost, best, latest, view, highest, complete, supporting, intact, covered, resigned, beyond;

inline commit(p, n) {
  /* The old side stops at the first contact. */
  assert(GEN(promised[p]) || !(HAS(informed, p) || HAS(informed, n)));
  owed[GEN(promised[p])] = owed[GEN(promised[p])] | LOG(held[p]);
  revokedForGood = revokedForGood || revoked[p];
  for (i : 0 .. ENTRIES - 1) {
    committedIn[i] = (HAS(held[p], i) && !committedIn[i] -> promised[p] : committedIn[i])
  }
}

inline append(n) {
  if
  :: HAS(leading, n) && entries < ENTRIES ->
    held[n] = held[n] | 1 << entries;
    acknowledged[n] = held[n];
    remembered[n] = held[n];
    revoked[n] = revoked[n] || 1 << entries == REVOCATION;
    savedRevoked[n] = revoked[n];
    entries++;
    if
    :: HAS(forced, n) -> commit(n, n)
    :: else
    fi
  :: else
  fi
}

#define BY_OPERATOR(n, p) (GEN(VIEW(p)) > GEN(VIEW(n)))
#define SAVES(n, p) (BY_OPERATOR(n, p) || (RULE(SAVE_LOST) && lossEpoch[p] && lossEpoch[p] != lossEpoch[n]))

/* Discards: every sync goes through here. */
inline discard(n, p) {
  lost = 0;
  for (i : 0 .. ENTRIES - 1) {
    lost = lost || (HAS(held[n] & ~held[p], i) && committedIn[i] && committedIn[i] <= VIEW(n))
  }
  assert(!lost || BY_OPERATOR(n, p) || timedOut);
  assert(!lost || SAVES(n, p));
  held[n] = 0;
  leading = leading & ~(1 << n)
}

/* Status.objectionTo. A source that does not lead is a donor, or lets a candidate catch up. */
#define MAY_COPY(n, p) \
  (n != p && held[p] && held[p] >= REPORTED(n) && (!HAS(leading, p) || promised[p] >= promised[n]))
#define NEEDS_ROOM(n, p) (FAULTS == SMALL_DISKS && LOG(held[n] & ~held[p]))

/* SyncSpace. Any node that is behind may need a full sync. Until it ends, there is one copy fewer. */
inline drop(n, p) {
  if
  :: FAULTS == SMALL_DISKS && RULE(DROP_FIRST) && MAY_COPY(n, p) && held[p] > held[n] ->
    discard(n, p);
    acknowledged[n] = (RULE(KEEP_POSITION) -> acknowledged[n] : 0)
  :: else
  fi
}

inline copy(n, p) {
  if
  :: MAY_COPY(n, p) && !NEEDS_ROOM(n, p) && (HAS(leading, p) || held[p] > held[n]) ->
    discard(n, p);
    held[n] = held[p];
    lossEpoch[n] = lossEpoch[p];
    inherited[n] = inherited[p];
    revoked[n] = revoked[p];
    savedRevoked[n] = (remembered[n] > held[p] -> savedRevoked[n] : revoked[p]);
    remembered[n] = MAX(remembered[n], held[p]);
    promised[n] = MAX(promised[n], EPOCH(held[p]));
    wrote = wrote & ~(1 << n);
    damaged = damaged & ~(1 << n);
    if
    :: HAS(leading, p) ->
      acknowledged[n] = held[p];
      amnesic = amnesic & ~(1 << n);
      if
      :: HAS(VOTERS(promised[p]), n) -> commit(p, n)
      :: else
      fi
    :: else
    fi
  :: else
  fi
}

inline lead(n, epoch) {
  promised[n] = epoch;
  held[n] = AT(epoch, LOG(held[n]));
  acknowledged[n] = held[n];
  remembered[n] = held[n];
  savedRevoked[n] = revoked[n];
  inherited[n] = (FAULTS == POWER_CUTS -> LOG(held[n]) : 1);
  leading = leading | 1 << n;
  wrote = wrote | 1 << n;
  amnesic = amnesic & ~(1 << n);
  damaged = damaged & ~(1 << n)
}

/* What candidate c learns from the statuses of the nodes that are present. */
inline poll(c, present) {
  best = 0; highest = 0; complete = 0; supporting = 0; intact = 0; covered = 0; resigned = 0; beyond = 0;
  latest = c;
  view = VIEW(c);
  EACH(i) {
    if
    :: HAS(present, i) ->
      best = (i < 3 || RULE(NON_VOTERS) -> MAX(best, held[i]) : best);
      highest = MAX(highest, promised[i]);
      view = (HAS(amnesic, i) -> MAX(view, EPOCH(remembered[i])) : view);
      latest = (remembered[i] > remembered[latest] -> i : latest);
      complete = complete | (held[i] != 0) << i;
      resigned = resigned || (HAS(wrote, i) && held[i] == held[c])
    :: else
    fi
  }
  EACH(i) {
    if
    :: HAS(present & ~amnesic, i) ->
      supporting = supporting | (REPORTED(i) <= held[c]) << i;
      intact = intact | (REPORTED(i) <= best) << i
    :: HAS(present & amnesic, i) ->
      covered = covered | (best && EPOCH(best) + resigned > EPOCH(remembered[i])) << i;
      beyond = beyond || (HAS(damaged, i) && remembered[i] > best)
    :: else
    fi
  }
}

/* Candidate.hasWon and Recovery.plan. */
#define MAY_STAND(c, epoch) (HAS(VOTERS(epoch), c) && (GEN(highest) == GEN(epoch) || !RULE(GENERATION)))
#define WINS(c) \
  (held[c] && MAY_STAND(c, VIEW(c)) && \
   (MAJORITY(supporting, VIEW(c)) || (held[c] == best && view == VIEW(c) && MAJORITY(intact | covered, view))))
#define NEEDS_FILES(present) \
  (RULE(DAMAGE_COUNTS) && (damaged & present) && !MAJORITY(complete, view) && (present != ALL || beyond))
#define RECOVERS(c, present, refused, waited) \
  (held[c] == best && MAY_STAND(c, view) && MAJORITY(present, view) && !NEEDS_FILES(present) && \
   !MAJORITY(intact | (refused && FAULTS != POWER_CUTS -> 0 : ALL - present), view) && \
   (present == ALL || waited || (refused && !RULE(AWAIT_REFUSED))))

inline elect(c, present, refused, waited) {
  poll(c, present);
  if
  :: WINS(c) || RECOVERS(c, present, refused, waited) ->
    if
    :: WINS(c) ->
      /* An election that records no loss has none. */
      assert(!(owed[GEN(highest)] & ~held[c]));
      view = VIEW(c)
    :: else ->
      /* Orderly restarts lose nothing, and power cuts nothing that was long fsynced. */
      assert(!ORDERLY || !(owed[0] & ~held[c]));
      assert(FAULTS != POWER_CUTS || HAS(held[c], 0));
      timedOut = timedOut || (waited && present != ALL);
      owed[GEN(highest)] = owed[GEN(highest)] & held[c];
      lossEpoch[c] = highest + 1;
      revoked[c] = (RULE(LATEST_USERS) || !best -> savedRevoked[latest] : revoked[c])
    fi;
    /* No login is revived. At everysec the users are in the AOF, whose fsync for them is not modelled. */
    assert(revoked[c] || !revokedForGood || forced || FAULTS == POWER_CUTS);
    EACH(i) {
      promised[i] = (HAS(present & VOTERS(view), i) -> highest + 1 : promised[i])
    }
    leading = leading & ~present;
    elections++;
    lead(c, highest + 1)
  :: else
  fi
}

inline acceptLoss(n) {
  if
  :: FAULTS == FORCED && !forced ->
    forced = 1 << n;
    lossEpoch[n] = FORCED_EPOCH + 1;
    lead(n, FORCED_EPOCH + 1)
  :: else
  fi
}

/* ForcedPromotions.heard: the status of p reaches n, in a reply or else in a request. */
inline hear(n, p, inReply) {
  if
  :: GEN(promised[p]) > GEN(promised[n]) ->
    informed = informed | 1 << n;
    if
    :: inReply || RULE(BOTH_WAYS) -> promised[n] = FORCED_EPOCH; leading = leading & ~(1 << n)
    :: else
    fi
  :: else
  fi
}

inline restart(n, kept) {
  restarts++;
  held[n] = kept;
  acknowledged[n] = 0;
  revoked[n] = revoked[n] && held[n];
  lossEpoch[n] = (held[n] -> lossEpoch[n] : 0);
  amnesic = amnesic | 1 << n;
  leading = leading & ~(1 << n);
  wrote = wrote & ~(1 << n)
}

/* LastCopy.hasCopy */
#define HAS_COPY(p, n) (p != n && p < 3 && !HAS(amnesic, p) && held[p] >= held[n])

inline stop(n, p) {
  if
  :: FAULTS != POWER_CUTS && restarts < RESTARTS &&
        (FAULTS != ROLLING || !amnesic || !RULE(READINESS)) &&
        (FAULTS != SIGTERMS || !held[n] || HAS_COPY(p, n) || !RULE(LAST_COPY)) ->
    restart(n, 0)
  :: else
  fi
}

inline powerCut(n, garbage, corrupts) {
  if
  :: FAULTS == POWER_CUTS && restarts < RESTARTS ->
    corrupted = corrupted || corrupts;
    damaged = damaged | (corrupts || (garbage && !RULE(TRUNCATE_TAIL))) << n;
    lost = (garbage -> LAST(LOG(held[n] & ~inherited[n])) : 0);
    restart(n, (HAS(damaged, n) -> 0 : held[n] - lost))
  :: else
  fi
}

inline synchronize() {
  EACH(j) {
    EACH(k) {
      if
      :: NEEDS_ROOM(j, k) -> drop(j, k)
      :: else
      fi;
      copy(j, k)
    }
  }
}

/* With all nodes connected, one is elected and all follow it. Only damaged files may need an operator. */
inline heal() {
  leading = 0;
  synchronize();
  EACH(j) {
    if
    :: !leading -> elect(j, ALL, false, false)
    :: else
    fi
  }
  synchronize();
  EACH(j) {
    assert(leading && held[j] == held[0] && !amnesic || corrupted && !leading)
  }
  skip
}

inline pick(n) {
  if :: n = 0 :: n = 1 :: n = 2 :: NODES > 3 -> n = 3 fi
}

/* A step whose condition is false changes nothing. */
#define TRY(step) d_step { step; me = 0; peer = 0; reached = 0; x = 0; y = 0 }
#define FLIP(flag) if :: flag = false :: flag = true fi

init {
  byte me, peer, reached;
  bool x, y;
  d_step { committedIn[0] = 1; owed[0] = 1 }
  do
  :: atomic {
      pick(me);
      if
      :: TRY(append(me))
      :: TRY(acceptLoss(me))
      :: FAULTS == POWER_CUTS -> FLIP(x); FLIP(y); TRY(powerCut(me, x, y))
      :: pick(peer);
        if
        :: TRY(copy(me, peer))
        :: TRY(stop(me, peer))
        :: FAULTS == SMALL_DISKS -> TRY(drop(me, peer))
        :: forced -> FLIP(x); TRY(hear(me, peer, x))
        fi
      :: elections < ELECTIONS ->
        select(reached : 1 .. ALL);
        FLIP(x);
        if :: y = false :: !ORDERLY -> y = true fi;
        TRY(if :: HAS(reached, me) -> elect(me, reached, x, y) :: else fi)
      fi
    }
  :: atomic { d_step { heal() }; skip }; break
  od
}
