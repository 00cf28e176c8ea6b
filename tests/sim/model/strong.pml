/*
 * The protocol of `vigil-consistency strong` (docs/adr/0010-strong-consistency.md) for three data nodes:
 * fsync, commit, fencing, election, catch-up, restart and membership change. Run it with ./check.
 *
 * Any node may run for election at any time, which covers every mistake of the Sentinels or the cluster.
 * Any step may be put off forever, which covers pauses and partitions. A vote or an acknowledgement
 * counts from when it is sent, however long the rest of its majority takes, which covers delayed messages.
 *
 * A node sends its entries, and reports them in votes, before it has fsynced them. An fsync shows only in
 * the acknowledgement that follows it, so the two are one step, and a restart may lose all that came later.
 *
 * Slot transfers are left to the simulator. lease.pml adds the read lease, and formation.pml and timer.pml
 * the rules of a self-managed group.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define COMMIT_MAJORITY   1  /* an entry commits once a majority of the voters has it */
#define MARKER            2  /* entries of earlier epochs commit only along with one of this epoch */
#define FENCE             3  /* a voter acknowledges nothing of an epoch below its promise */
#define ONE_VOTE          4  /* a voter grants each epoch once */
#define VOTE_MAJORITY     5  /* a candidate needs a majority of its voters */
#define LATEST_LOG        6  /* a vote counts only once the candidate's log is as late as the voter's */
#define EPOCH_FIRST       7  /* logs compare by epoch before length */
#define FORWARD_SYNC      8  /* a node never copies an earlier log */
#define DURABLE_VOTE      9  /* a restart keeps the promise */
#define DURABLE_LOG      10  /* a restart keeps what was acknowledged */
#define NEW_IDENTITY     11  /* a node that lost its state is a new voter */
#define SINGLE_CHANGE    12  /* a change adds or removes one voter */
#define SERIAL_CHANGE    13  /* a change waits for the commit of the previous one */
#define CHANGE_IN_EPOCH  14  /* a change waits for the commit of the marker */
#define OWN_FSYNC        15  /* a primary counts towards a majority only with what it has fsynced */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

/*
 * Bounds: elections, log entries, and whether the voters change, a node may lose its state, and
 * entries may be in use before their fsync.
 */
#ifndef EPOCHS
#define EPOCHS 3
#endif
#ifndef ENTRIES
#define ENTRIES 3
#endif
#ifndef CHANGES
#define CHANGES 1
#endif
#ifndef LOSS
#define LOSS 1
#endif
#ifndef UNSYNCED
#define UNSYNCED 1
#endif
#ifndef FIRST_VOTERS
#define FIRST_VOTERS 7
#endif

#define NODES 3

/* Voters are sets of ids. Node n has id n until it loses its state, and id 3 afterwards. */
#define ID(n)          (lost == (n) + 1 && RULE(NEW_IDENTITY) -> 3 : (n))
#define HAS(set, id)   ((set) >> (id) & 1)
#define SIZE(set)      (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))
#define MAJORITY(set, voters) (2 * SIZE((set) & (voters)) > SIZE(voters))

/* An entry is its epoch and the voters from there on. A write is an entry that keeps the voters. */
#define AT(n, i)       log[(n) * ENTRIES + (i)]
#define LAST(n)        (length[n] == 0 -> (lost == (n) + 1 -> 0 : FIRST_VOTERS) : AT(n, length[n] - 1))
#define VOTERS(n)      (LAST(n) & 15)
#define POSITION(n)    ((RULE(EPOCH_FIRST) -> LAST(n) >> 4 : 0) * 8 + length[n])
#define FROM(n, id)    heard[(n) * 4 + (id)]

#define FOLLOWER  0
#define CANDIDATE 1
#define PRIMARY   2

byte log[NODES * ENTRIES], length[NODES], promised[NODES], role[NODES];
byte heard[NODES * 4];  /* candidate: 1 + each voter's position; primary: each acknowledged length */
byte commit[NODES];
byte synced[NODES];     /* the length that a restart keeps */
byte lost;

/* History, for the assertions only. */
byte committed[ENTRIES], committedIn[ENTRIES], electedEpochs;

hidden byte i, k, set;

inline resign(n) {
  role[n] = FOLLOWER;
  commit[n] = 0;
  for (i : 0 .. 3) { FROM(n, i) = 0 };
  skip
}

#define FSYNC(n)       synced[n] = UNSYNCED * length[n]
#define AWAITS_FSYNC   (UNSYNCED && RULE(OWN_FSYNC))
#define HOLDER(n, id)  ((FROM(n, id) > commit[n] || ((id) == ID(n) && !AWAITS_FSYNC)) << (id))
#define HOLDERS(n)     (HOLDER(n, 0) | HOLDER(n, 1) | HOLDER(n, 2) | HOLDER(n, 3))
#define COMMITS(n)     (commit[n] < length[n] && (MAJORITY(HOLDERS(n), VOTERS(n)) || !RULE(COMMIT_MAJORITY)))

inline advance(n) {
  do
  :: COMMITS(n) ->
    k = commit[n];
    /* An acknowledged entry is never replaced, and no later primary lacks it. */
    assert(committed[k] == 0 || committed[k] == AT(n, k));
    for (i : 0 .. NODES - 1) { assert(role[i] != PRIMARY || promised[i] < promised[n] || AT(i, k) == AT(n, k)) }
    committedIn[k] = (committed[k] == 0 || promised[n] < committedIn[k] -> promised[n] : committedIn[k]);
    committed[k] = AT(n, k);
    commit[n]++
  :: else -> break
  od;
  skip;
  for (i : 0 .. 3) { FROM(n, i) = (FROM(n, i) > commit[n] -> FROM(n, i) : 0) };
  skip
}

inline append(n, voters) {
  AT(n, length[n]) = promised[n] << 4 | (voters);
  length[n]++;
  advance(n)
}

inline copy(n, source, count) {
  for (i : 0 .. ENTRIES - 1) { AT(n, i) = (i < count -> AT(source, i) : 0) }
  length[n] = count;
  promised[n] = (LAST(n) >> 4 > promised[n] -> LAST(n) >> 4 : promised[n])
}

/* The three voters are alike, so node 0 may as well be the first to stand. */
inline stand(n) {
  promised[n] < EPOCHS && (n == 0 || promised[0] > 0 || lost == 1 || FIRST_VOTERS != 7) && VOTERS(n) != 0 ->
  promised[n]++;
  resign(n);
  role[n] = CANDIDATE;
  FROM(n, ID(n)) = 1
}

inline vote(n, candidate) {
  role[candidate] == CANDIDATE && promised[candidate] + !RULE(ONE_VOTE) > promised[n] ->
  promised[n] = promised[candidate];
  resign(n);
  FROM(candidate, ID(n)) = 1 + (POSITION(n) > POSITION(candidate) -> POSITION(n) : 0)
}

#define SUPPORT(n, id) ((FROM(n, id) > 0 && (FROM(n, id) <= POSITION(n) + 1 || !RULE(LATEST_LOG))) << (id))
#define SUPPORTERS(n)  (SUPPORT(n, 0) | SUPPORT(n, 1) | SUPPORT(n, 2) | SUPPORT(n, 3))

inline win(n) {
  role[n] == CANDIDATE && (MAJORITY(SUPPORTERS(n), VOTERS(n)) || !RULE(VOTE_MAJORITY)) ->
  /* No epoch has two primaries, and a primary has everything that earlier epochs committed. */
  assert(!HAS(electedEpochs, promised[n]));
  electedEpochs = electedEpochs | 1 << promised[n];
  for (i : 0 .. ENTRIES - 1) {
    assert(committed[i] == 0 || committedIn[i] > promised[n] || committed[i] == AT(n, i))
  }
  resign(n);
  if
  :: length[n] < ENTRIES -> role[n] = PRIMARY; set = VOTERS(n); append(n, set)
  :: else
  fi
}

/* A node may copy any later log: a full sync, or a candidate catching up. */
inline fullSync(n, source) {
  role[n] != PRIMARY && (POSITION(source) > POSITION(n) || !RULE(FORWARD_SYNC)) ->
  if
  :: LAST(source) >> 4 >= promised[n] -> resign(n)
  :: else
  fi;
  copy(n, source, length[source]);
  FSYNC(n)
}

#define IS_PREFIX(n, source) (length[n] <= length[source] && (length[n] == 0 || LAST(n) == AT(source, length[n] - 1)))

inline streamOne(n, source) {
  role[n] != PRIMARY && length[n] < length[source] && IS_PREFIX(n, source) ->
  if
  :: AT(source, length[n]) >> 4 >= promised[n] -> resign(n)
  :: else
  fi;
  k = length[n] + 1;
  copy(n, source, k)
}

/*
 * The primary acknowledges to itself like any other voter.
 * Acknowledgements that the commit rule ignores are left out, which only saves states.
 */
inline acknowledge(n, primary) {
  role[primary] == PRIMARY && IS_PREFIX(n, primary) && length[n] > FROM(primary, ID(n)) &&
      (promised[n] <= promised[primary] || !RULE(FENCE)) &&
      (LAST(n) >> 4 == promised[primary] || !RULE(MARKER)) ->
  FSYNC(n);
  FROM(primary, ID(n)) = length[n];
  advance(primary)
}

#define MAY_APPEND(n)  (role[n] == PRIMARY && length[n] < ENTRIES)
#define ESTABLISHED(n) (commit[n] > 0 && AT(n, commit[n] - 1) >> 4 == promised[n])
#define SETTLED(n)     ((commit[n] == 0 -> FIRST_VOTERS : AT(n, commit[n] - 1) & 15) == VOTERS(n))

inline change(n, ids) {
  CHANGES && MAY_APPEND(n) && (VOTERS(n) ^ (ids)) != 0 && !HAS(VOTERS(n) & (ids), ID(n)) &&
      (!HAS(ids, 3) || lost != 0) && (SIZE(ids) == 1 || !RULE(SINGLE_CHANGE)) &&
      (ESTABLISHED(n) || !RULE(CHANGE_IN_EPOCH)) && (SETTLED(n) || !RULE(SERIAL_CHANGE)) ->
  set = VOTERS(n) ^ (ids);
  append(n, set)
}

inline restart(n) {
  resign(n);
  promised[n] = (RULE(DURABLE_VOTE) -> promised[n] : LAST(n) >> 4)
}

/* A restart that loses the last entry; repeated, it loses more. */
inline powerCut(n) {
  (RULE(DURABLE_LOG) -> UNSYNCED && length[n] > synced[n] : length[n] > 0) ->
  resign(n);
  length[n]--;
  AT(n, length[n]) = 0;
  synced[n] = (synced[n] > length[n] -> length[n] : synced[n])
}

/* The node comes back empty; `streamOne` then stands for an old snapshot. */
inline loseState(n) {
  LOSS && lost == 0 && promised[0] > 0 ->
  lost = n + 1;
  resign(n);
  promised[n] = 0;
  synced[n] = 0;
  copy(n, n, 0)
}

#define ME    _pid
#define NEXT  ((_pid + 1) % NODES)
#define OTHER ((_pid + 2) % NODES)

active [NODES] proctype node() {
  do
  :: d_step { stand(ME) }
  :: d_step { vote(ME, NEXT) }
  :: d_step { vote(ME, OTHER) }
  :: d_step { win(ME) }
  :: d_step { MAY_APPEND(ME) -> set = VOTERS(ME); append(ME, set) }
  :: d_step { streamOne(ME, NEXT) }
  :: d_step { streamOne(ME, OTHER) }
  :: d_step { fullSync(ME, NEXT) }
  :: d_step { fullSync(ME, OTHER) }
#if UNSYNCED
  :: d_step { acknowledge(ME, ME) }
#endif
  :: d_step { acknowledge(ME, NEXT) }
  :: d_step { acknowledge(ME, OTHER) }
  :: d_step { change(ME, 1) }
  :: d_step { change(ME, 2) }
  :: d_step { change(ME, 4) }
  :: d_step { change(ME, 8) }
  :: d_step { change(ME, (1 << NEXT | 1 << OTHER)) }
  :: d_step { restart(ME) }
  :: d_step { powerCut(ME) }
  :: d_step { loseState(ME) }
  od
}
