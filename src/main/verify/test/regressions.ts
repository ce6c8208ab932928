/** Seeds that failed and were mended. What a seed stands for changes with the code, so it is a hard case and no exact replay. */
interface Regression {
  readonly events: number
  readonly why: string
  readonly seeds: readonly number[]
  /** Copies of each record; one where it is left out. */
  readonly replicas?: number
  /** Many clients at few keys; a few now and then where it is left out. */
  readonly clients?: 'busy'
  /** Deadline of one call, ms; the usual one where it is left out. */
  readonly rpcTimeoutMs?: number
  /** Places of each machine; one where it is left out. */
  readonly places?: number
  /** Whether it failed with its blackouts. Otherwise they are left out: they would end the ring before the case arises. */
  readonly blackouts?: true
}

export const REGRESSIONS: readonly Regression[] = [
  {
    events: 3000,
    why: 'a node that came back within a second was taken for dead by a step that did not ask it',
    seeds: [68, 84, 115, 139, 185, 346, 379, 489, 591, 906]
  },
  {
    events: 3000,
    why: 'a node that came back with its memory never agreed on a digest, so it never served',
    seeds: [8, 18, 252, 282, 380, 494, 566, 637]
  },
  {
    events: 3000,
    why: 'a part of the circle was served by nobody: a repair gave up what was served before, or its owner died unknown',
    seeds: [3, 30, 36, 104, 131, 170, 177, 206, 217, 221, 306, 354, 374]
  },
  {
    events: 3000,
    why: 'records stayed where nobody asks for them, or were dropped by a late confirmation',
    seeds: [45, 270, 548, 588, 719, 879, 915, 995]
  },
  { events: 3000, why: 'a node padded its list with itself', seeds: [17, 119, 125, 162, 172, 182, 201, 209, 288] },
  {
    events: 3000,
    why: 'two rings after a partition, or a node alone, stayed apart',
    seeds: [4, 9, 20, 48, 75, 76, 96, 116, 120, 121, 129, 141, 150, 173, 197, 225, 233]
  },
  { events: 3000, why: 'every node waited for another one to hand it its range', seeds: [77] },
  { events: 5000, why: 'a joiner whose only successor was silent remembered nobody else', seeds: [1361] },
  { events: 5000, why: 'a leaver left records behind that were only half here', seeds: [1668, 2314, 2726, 3572, 4253] },
  { events: 5000, why: 'a list passed its own node', seeds: [3016, 3265] },
  {
    events: 5000,
    why: 'a node that came back at another address was looked for at the old one',
    seeds: [4286, 10702, 21137, 30095]
  },
  { events: 5000, why: 'a node alone before it had a range never looked for the others', seeds: [6701] },
  { events: 5000, why: 'a fault came after the faults had stopped', seeds: [41539, 43250, 44236] },
  { events: 5000, why: 'a node that was wrongly refused by all forgot those it had not given up', seeds: [2006] },
  { events: 5000, why: 'padding was the id of a live node, and was dropped unasked', seeds: [3313] },
  { events: 5000, why: 'the guard saw only the newest of several answers on their way to one node', seeds: [221] },
  { events: 5000, why: 'a record was sent home to the address that its owner had before', seeds: [50626] },
  { events: 5000, why: 'a node at another address counted as noticed reliably', seeds: [42820] },
  {
    events: 5000,
    why: 'the observer blamed a hand-off for a copy that died while its confirmation was on its way',
    seeds: [4188]
  },
  { events: 5000, why: 'the guard let a node fail whose leaving neighbour still skipped others', seeds: [1680, 5107] },
  {
    events: 5000,
    why: 'two nodes that joined during a partition knew nobody of the ring on the other side',
    seeds: [27576]
  },
  {
    events: 3000,
    why: 'the taker of a leaver that stayed went down with its host: nobody served the range, and its records went nowhere',
    seeds: [123, 313]
  },
  { events: 3000, why: 'a joiner outside of the ring had the longest way to its successor', seeds: [422] },
  {
    events: 3000,
    why: 'the observer blamed the ring for a copy that died while its confirmation was on its way',
    seeds: [171, 229, 765]
  },
  {
    events: 5000,
    why: 'a giver kept what it had handed over for a gainer that fell silent for ever before it confirmed',
    seeds: [2061]
  },
  { events: 5000, why: 'a leaver offered itself as a predecessor while it said goodbye', seeds: [2655] },
  {
    events: 5000,
    why: 'a node that took over said so before it knew who was absent, and an absent node was named without its address',
    seeds: [4411, 4920, 5373]
  },
  {
    events: 5000,
    why: 'a node served what nobody served while its successor still held copies from a transfer whose giver died',
    seeds: [6776]
  },
  {
    events: 5000,
    why: 'a taker waited for ever for a leaver that had vanished with its host, and so gave its own range to nobody',
    seeds: [1260]
  },
  {
    events: 5000,
    why: 'a node that asked again and again after an absent one never came to rest, and never closed a gap that waits for rest',
    seeds: [484]
  },
  {
    events: 5000,
    why: 'the observer did not know the address at which a node had vanished with its host, since it had come back at another',
    seeds: [1626]
  },
  {
    events: 5000,
    why: 'a gainer sent home, and dropped, what the transfer under way had brought it',
    seeds: [1763]
  },
  {
    events: 5000,
    why: 'a node took over from a dead one also what a joiner served, which only the dead one had known',
    seeds: [1885]
  },
  {
    events: 5000,
    why: 'nodes before a leaver served what nobody served without hearing that the leaver and its taker held copies of it',
    seeds: [1906]
  },
  {
    events: 5000,
    why: 'the giver of a range whose taker died before it confirmed was no successor any more when others began to serve it',
    seeds: [400531]
  },
  {
    events: 5000,
    why: 'the observer forgot the loss of a key whose first write was acknowledged after its holder had died',
    seeds: [2007]
  },
  { events: 5000, why: 'the guard took a node that was about to join for a living successor', seeds: [5320] },
  {
    events: 2000,
    replicas: 3,
    why: 'a range of which nobody knew the view was taken from a host that was only silent',
    seeds: [1022]
  },
  {
    events: 2000,
    replicas: 5,
    why: 'a node that was about to join was taken for dead in its new life, and got no copies any more',
    seeds: [2060, 2238]
  },
  {
    events: 2000,
    replicas: 2,
    why: 'nobody looked whether the members of a view were gone who had never begun it, and a joiner waited for its range',
    seeds: [2244]
  },
  {
    events: 3000,
    replicas: 5,
    why: 'a member did not know where the ones before it had been, and never found them dead',
    seeds: [101]
  },
  {
    events: 3000,
    replicas: 3,
    why: 'the last living member of a view had not heard that it was one',
    seeds: [310]
  },
  {
    events: 3000,
    replicas: 3,
    why: 'a joiner whose predecessor was not right yet took a range that others served, whom its neighbours did not know',
    seeds: [5214]
  },
  {
    events: 3000,
    replicas: 5,
    why: 'joiners among joiners took a range from a host that was only silent, since none of them had ever heard of it',
    seeds: [6353]
  },
  {
    events: 3000,
    replicas: 3,
    rpcTimeoutMs: 300,
    why: 'the simulator took a link that broke for a new connection that was refused, and so a living node for dead',
    seeds: [3060]
  },
  {
    events: 2000,
    replicas: 2,
    rpcTimeoutMs: 300,
    why: 'of a range that one node coordinated another line of views took a part over, and nobody served the rest',
    seeds: [3022]
  },
  {
    events: 3000,
    replicas: 5,
    why: 'the observer did not know that ranges waited for a host that had vanished, since its node had come back elsewhere and left',
    seeds: [800043]
  },
  {
    events: 3000,
    replicas: 3,
    why: 'a leaver that alone had decided who takes over was gone before they had heard, and the range began anew',
    seeds: [800104]
  },
  {
    events: 5000,
    replicas: 3,
    why: 'the coordinator of a view heard of it only when it had begun part of it anew, and nobody served the rest',
    seeds: [500702]
  },
  {
    events: 2000,
    clients: 'busy',
    why: 'a node extended over two, and waited only for the right that it had given the nearer one',
    seeds: [182]
  },
  {
    events: 5000,
    replicas: 3,
    clients: 'busy',
    why: 'what a node that was given up had done with the same writes hid what they replaced, and a retry was applied again',
    seeds: [10000131]
  },
  {
    events: 5000,
    replicas: 5,
    clients: 'busy',
    why: 'the simulated disk counted a record as lost that a failed write and its repetition had left there twice',
    seeds: [10000553]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'the same with two copies of each record, and clients that ask now and then',
    seeds: [30000706]
  },
  {
    events: 5000,
    replicas: 3,
    clients: 'busy',
    why: 'a joiner waited for ever for a silent peer at its old address, which lived on the same ring at another one',
    seeds: [10000853]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'the observer forgot that a range waited for a vanished host once a part of it had begun anew',
    seeds: [10000245]
  },
  {
    events: 5000,
    replicas: 5,
    why: 'the same where nobody was left who knew the view',
    seeds: [10000619]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'a node whose view waited for a silent member was never calm, and kept the old copy of a deleted key',
    seeds: [30000969]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'the observer read a key a moment after its range had begun anew, before others had sent home what they held',
    seeds: [41002297]
  },
  {
    events: 5000,
    replicas: 3,
    why: 'the observer blamed members for giving up a view that its coordinator had decided alone, and nobody had heard of',
    seeds: [42002414]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'a leaver whose round waited for a silent peer offered itself as a predecessor after it had said goodbye',
    seeds: [60000728]
  },
  {
    events: 3000,
    replicas: 3,
    places: 3,
    why: 'a member far off counted as dead for good by a refusal that was none, and too few were left to decide',
    seeds: [2293]
  },
  {
    events: 5000,
    replicas: 5,
    why: 'a node that was alone took in writes while it said goodbye, and they went with it',
    seeds: [62000942]
  },
  {
    events: 5000,
    why: 'a node that stood still was not missed while it was asked whether it was back, and its range began anew',
    seeds: [64001022]
  },
  {
    events: 5000,
    replicas: 3,
    why: 'the observer counted rounds that one node made early and another one late as rounds of the whole ring',
    seeds: [11701]
  },
  {
    events: 5000,
    replicas: 3,
    why: 'the guard let a principal leave, and overlooked that joiners copy its old list until it is gone',
    seeds: [12556]
  },
  {
    events: 5000,
    replicas: 3,
    why: 'a view waited for ever at the old address of a member that had started again elsewhere, far from its coordinator',
    seeds: [8657, 19839]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'a range began anew while a member of its view lived behind more joiners than a successor list holds',
    seeds: [2416]
  },
  {
    events: 5000,
    replicas: 3,
    why: 'a joiner stayed alone for ever after the only node that knew it had said goodbye, and named the others',
    seeds: [14024]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'the guard let the only node crash that a joiner knew, or was known to',
    seeds: [4430]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'false refusals parted the views, and a write of the losing side passed for deleted',
    seeds: [3787]
  },
  {
    events: 5000,
    replicas: 5,
    why: 'two silent members were found down by turns and never at once, so the third did not take over',
    seeds: [314751]
  },
  {
    events: 5000,
    why: 'a node that got its range before its place stayed a joiner for ever',
    seeds: [321301]
  },
  {
    events: 5000,
    replicas: 2,
    why: 'the guard let a node crash that a leaver was about to hand on as the only other successor',
    seeds: [401448]
  },
  {
    events: 5000,
    replicas: 3,
    clients: 'busy',
    why: 'a record came back from a disk without its past, and a retry of the write before it was done again',
    seeds: [411673]
  },
  {
    events: 5000,
    replicas: 2,
    blackouts: true,
    why: 'no disk let its node start again after a blackout',
    seeds: [502524]
  },
  {
    events: 5000,
    blackouts: true,
    why: 'two nodes began one lost range anew, and their lines of views had to meet',
    seeds: [522535, 523492]
  },
  {
    events: 5000,
    replicas: 3,
    places: 4,
    clients: 'busy',
    why: 'a node that could not leave gave the other nodes of its machine no copies ever after',
    seeds: [515792]
  },
  {
    events: 5000,
    replicas: 2,
    places: 4,
    blackouts: true,
    why: 'only the disk of a node that stayed down knew of a deletion',
    seeds: [625366]
  },
  { events: 5000, replicas: 3, clients: 'busy', why: 'a member forgot that a merge had failed', seeds: [641851] },
  { events: 5000, replicas: 2, clients: 'busy', why: 'the ledger owed a write that no disk held', seeds: [647178] }
]
