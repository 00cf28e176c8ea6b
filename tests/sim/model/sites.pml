/*
 * A group with a standby site (docs/operate/sites.md): the planned switch, FORCE, and the old site's return.
 * Run it with ./check.
 *
 * Any node may run for election or restart between any two steps, and any step may be put off forever,
 * which covers crashes, partitions and partial healing. The operator may force either site at any time:
 * the refusal while a primary replies prevents mistakes, and safety does not depend on it.
 *
 * strong.pml covers split votes, late acknowledgements and fsyncs, so here each epoch has one candidate
 * and a majority is counted in one step. discard.pml covers recoveries, in which a standby is a non-voter.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define ONE_SITE_VOTES   1  /* a primary gives votes only to the wanted site */
#define VOTERS_COMMIT    2  /* a standby's acknowledgement commits nothing */
#define WANTED_IN_VIEW   3  /* the wanted site is in the log, so a later primary finishes the switch */
#define SINGLE_CHANGE    4  /* the votes move one at a time */
#define SITE_MAJORITY    5  /* FORCE needs a majority of the site's members */
#define BEST_LOG         6  /* ... and the latest log among them */
#define FORCE_ENDS_PLAN  7  /* FORCE replaces the wanted site */
#define GENERATION       8  /* FORCE starts a generation, the high bits of the epoch */
#define SITE_PARITY      9  /* the two sites never start the same generation */
#define NEW_GENERATION  10  /* FORCE fails if the log that it catches up with is already in its generation */
#define OVERRULED       11  /* no other election leaves the generation of its view */
#define CONTACT_FENCES  12  /* a node that hears of a later generation promises it */
#define DURABLE_FENCE   13  /* a restart keeps that promise */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

/* Bounds: the nodes of each site (four in all), ordinary elections, and the operator's commands. */
#ifndef EAST
#define EAST 1
#endif
#ifndef WEST
#define WEST 3
#endif
#ifndef ELECTIONS
#define ELECTIONS 1
#endif
#ifndef SWITCHES
#define SWITCHES 0
#endif
#ifndef FORCES
#define FORCES 0
#endif

#define NODES    (EAST + WEST)
#define ENTRIES  15

#define SITE(n)        ((n) >= EAST)
#define MEMBERS(site)  ((site) -> (1 << NODES) - (1 << EAST) : (1 << EAST) - 1)
#define HAS(set, n)    ((set) >> (n) & 1)
#define SIZE(set)      (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))
#define COUNT(is, n)   (ONE(is, n, 0) + ONE(is, n, 1) + ONE(is, n, 2) + ONE(is, n, 3))
#define ONE(is, n, m)  (m < NODES && is(n, m % NODES))
#define GEN(epoch)     ((epoch) >> 3)

/* All logs form one tree, and a node's log is the path to its last entry. An entry is a view and the writes after it. */
typedef Entry {
  short path;
  byte epoch, voters;
  bit wanted;
  /* History, for the assertions only. */
  bit ordered;   /* the site that the operator last named in this log */
  bit forced;
  byte since     /* the epoch of the last forced promotion before this entry */
}
Entry entry[ENTRIES];
byte entries = 1;

#define VIEW(n)      entry[last[n]]
#define POSITION(n)  (VIEW(n).epoch * ENTRIES + last[n])

#define FOLLOWER  0
#define CANDIDATE 1
#define FORCING   2
#define PRIMARY   3

byte last[NODES], promised[NODES], role[NODES];
byte elections, switches, forces;
short committed;

/* History: the committed entries that a majority of each site has acknowledged, and the generation that each node knows. */
short held[2];
byte knows[NODES];

hidden byte i, k;

/*
 * A later primary has every committed entry, unless a forced promotion lies between them.
 * That promotion itself keeps all that a majority of its site has acknowledged.
 */
inline checkHistory() {
  for (k : 0 .. entries - 1) {
    for (i : 0 .. entries - 1) {
      assert(HAS(entry[k].path, i) || entry[i].epoch >= entry[k].epoch || entry[i].epoch < entry[k].since ||
             !HAS((entry[k].forced -> held[entry[k].ordered] : committed), i))
    }
  };
  skip
}

inline promise(n, next) {
  promised[n] = next;
  knows[n] = (GEN(promised[n]) > knows[n] -> GEN(promised[n]) : knows[n]);
  role[n] = FOLLOWER
}

inline append(n) {
  entry[entries].path = VIEW(n).path | 1 << entries;
  entry[entries].epoch = promised[n];
  entry[entries].voters = VIEW(n).voters;
  entry[entries].wanted = VIEW(n).wanted;
  entry[entries].ordered = VIEW(n).ordered;
  entry[entries].since = (VIEW(n).forced -> VIEW(n).epoch : VIEW(n).since);
  last[n] = entries;
  entries++
}

/* ---- replication */

inline copy(n, source) {
  POSITION(source) > POSITION(n) && (role[source] == PRIMARY || role[n] != FOLLOWER) ->
  last[n] = last[source];
  if
  :: VIEW(n).epoch > promised[n] -> promise(n, VIEW(n).epoch)
  :: else
  fi
}

#define ACKNOWLEDGES(n, m) (last[m] == last[n] && promised[m] <= promised[n])
#define COMMITS(n, m)      (ACKNOWLEDGES(n, m) && (HAS(VIEW(n).voters, m) || !RULE(VOTERS_COMMIT)))
#define HOLDS(n, m)        (ACKNOWLEDGES(n, m) && SITE(m) == i)

inline commit(n) {
  role[n] == PRIMARY && 2 * COUNT(COMMITS, n) > SIZE(VIEW(n).voters) ->
  /* The old site stops at its first contact. */
  assert(knows[n] <= GEN(promised[n]));
  committed = committed | 1 << last[n];
  for (i : 0 .. 1) { held[i] = held[i] | (2 * COUNT(HOLDS, n) > (i -> WEST : EAST)) << last[n] }
  checkHistory()
}

/* ---- elections; a hand-over is one of them */

#define NEXT_EPOCH(generation) ((generation) << 3 | elections + forces)

inline stand(n) {
  elections < ELECTIONS && HAS(VIEW(n).voters, n) &&
      (GEN(promised[n]) == GEN(VIEW(n).epoch) || !RULE(OVERRULED)) ->
  elections++;
  promise(n, NEXT_EPOCH(GEN(promised[n])));
  role[n] = CANDIDATE
}

#define ELECTORATE(n) (role[n] == FORCING -> MEMBERS(SITE(n)) : VIEW(n).voters)

inline vote(n, candidate) {
  (role[candidate] == CANDIDATE || role[candidate] == FORCING) && HAS(ELECTORATE(candidate), n) &&
      promised[candidate] > promised[n] ->
  promise(n, promised[candidate])
}

#define SUPPORTS(n, m) (HAS(ELECTORATE(n), m) && promised[m] == promised[n] && \
                        (POSITION(m) <= POSITION(n) || role[n] == FORCING && !RULE(BEST_LOG)))
#define ELECTED(n)     (2 * COUNT(SUPPORTS, n) > SIZE(ELECTORATE(n)) && entries < ENTRIES)

inline win(n) {
  role[n] == CANDIDATE && ELECTED(n) ->
  role[n] = PRIMARY;
  append(n);
  VIEW(n).wanted = (RULE(WANTED_IN_VIEW) -> VIEW(n).wanted : SITE(n));
  checkHistory()
}

/* ---- the planned switch */

#define SETTLED(n) (role[n] == PRIMARY && HAS(committed, last[n]) && entries < ENTRIES)
#define WANTED(n)  MEMBERS(VIEW(n).wanted)

/* During a switch, this calls it off. */
inline requestSwitch(n) {
  switches < SWITCHES && SETTLED(n) ->
  switches++;
  append(n);
  VIEW(n).wanted = !VIEW(n).wanted;
  VIEW(n).ordered = VIEW(n).wanted
}

inline addVoter(n, m) {
  SETTLED(n) && !HAS(VIEW(n).voters, m) && ACKNOWLEDGES(n, m) && (HAS(WANTED(n), m) || !RULE(ONE_SITE_VOTES)) ->
  /* No commit waits for a site that the operator has not asked for. */
  assert(SITE(m) == VIEW(n).ordered);
  append(n);
  VIEW(n).voters = (RULE(SINGLE_CHANGE) -> VIEW(n).voters | 1 << m : WANTED(n))
}

inline removeVoter(n, m) {
  SETTLED(n) && 2 * SIZE(VIEW(n).voters & WANTED(n)) > SIZE(WANTED(n)) && HAS(VIEW(n).voters & ~WANTED(n), m) ->
  /* No primary undoes a switch. */
  assert(SITE(m) != VIEW(n).ordered);
  append(n);
  VIEW(n).voters = VIEW(n).voters & ~(1 << m)
}

/* ---- the forced switch */

inline force(n) {
  forces < FORCES ->
  forces++;
  k = GEN(promised[n]) + 1;
  k = (RULE(GENERATION) -> k + (RULE(SITE_PARITY) && k % 2 != SITE(n)) : 0);
  promise(n, NEXT_EPOCH(k));
  role[n] = FORCING
}

inline promote(n) {
  role[n] == FORCING && (ELECTED(n) || !RULE(SITE_MAJORITY)) &&
      (GEN(VIEW(n).epoch) < GEN(promised[n]) || !RULE(NEW_GENERATION) || !RULE(GENERATION)) ->
  role[n] = PRIMARY;
  append(n);
  VIEW(n).voters = MEMBERS(SITE(n));
  VIEW(n).wanted = (RULE(FORCE_ENDS_PLAN) -> SITE(n) : VIEW(n).wanted);
  VIEW(n).ordered = SITE(n);
  VIEW(n).forced = true;
  checkHistory()
}

inline contact(n, m) {
  GEN(promised[m]) > knows[n] ->
  knows[n] = GEN(promised[m]);
  if
  :: RULE(CONTACT_FENCES) -> promise(n, knows[n] << 3)
  :: else
  fi
}

/* With all rules a restart only ends a role, which is the same as putting off its steps. */
inline restart(n) {
  !RULE(DURABLE_FENCE) && (promised[n] & 7) == 0 ->
  promised[n] = VIEW(n).epoch
}

#define ME       (_pid - 1)
#define PEER(d)  ((ME + d) % NODES)
#define WITH(d) \
  :: d_step { copy(ME, PEER(d)) } \
  :: d_step { vote(ME, PEER(d)) } \
  :: d_step { addVoter(ME, PEER(d)) } \
  :: d_step { removeVoter(ME, PEER(d)) } \
  :: d_step { contact(ME, PEER(d)) }

proctype node() {
end:
  do
  :: d_step { commit(ME) }
  :: d_step { stand(ME) }
  :: d_step { win(ME) }
  :: d_step { requestSwitch(ME) }
  :: d_step { force(ME) }
  :: d_step { promote(ME) }
  :: d_step { restart(ME) }
  WITH(1)
#if NODES > 2
  WITH(2)
#endif
#if NODES > 3
  WITH(3)
#endif
  od
}

/* Node 0 leads the eastern site. If no switch will add entries, it has one that the others lack. */
init {
  atomic {
    entry[0].path = 1;
    entry[0].voters = MEMBERS(0);
    role[0] = PRIMARY;
#if SWITCHES
    committed = 1;
#else
    append(0);
#endif
#ifdef RIVALS
    /* FORCE was sent to two western nodes at once, and the one with the lower epoch has won and switches back. */
    d_step { force(EAST) }
    d_step { force(EAST + 1) }
    d_step { vote(EAST + 2, EAST) }
    d_step { promote(EAST) }
    d_step { copy(EAST + 2, EAST) }
    d_step { copy(0, EAST) }
    d_step { commit(EAST) }
    d_step { requestSwitch(EAST) }
#endif
    do
    :: _nr_pr <= NODES -> run node()
    :: else -> break
    od
  }
}
