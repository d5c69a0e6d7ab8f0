// Stages a shell with its approved grant, its pod and its terminal. All records are in memory, where a test changes them.
import { recordedAccessChange, shellRules } from "../../../src/core/records/recorded-access.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { hourMs } from "../../../src/core/time/duration.ts";
import { ShellPoll } from "../../../src/features/shells/poll.ts";
import { Session } from "../../../src/features/shells/session.ts";
import { makePerson, makePlace, makePolicy, makeRule } from "../../approvals/make.ts";
import { clustersOf, refOf } from "../../dispatch/clusters.ts";
import { random, sampleEvent, sampleGrant, silent } from "../../store/samples.ts";
import { sampleShell } from "../../store/shell-samples.ts";
import { HandClock } from "../../support/hand-clock.ts";

export const holder = makePerson("U1");
export const forbidden = refuse("cluster-forbids", "The cluster forbids it.", "Ask its admin.");

const { createdAt, clusterUser, target, grant: id } = sampleShell();
const endsAt = createdAt + hourMs;
const ref = refOf("prod", "shop/pods/cart-0");
const reads = ["describe", "status", "recording"];

function approvedRequest() {
  const change = recordedAccessChange({
    decidedAs: ref,
    labels: {},
    role: "console",
    user: clusterUser,
    isExtension: false,
  });
  const access = { beneficiary: holder.account, rules: shellRules };
  return { id, plan: { digest: "d", changes: [{ ...change, identity: "uid-of-prod" }], access } };
}

export class ShellStage {
  clock = new HandClock(createdAt);
  request = approvedRequest();
  grant = sampleGrant({ state: "active", role: "console", credential: "recorded", recordedIn: target, endsAt });
  shell = sampleShell();
  audit = [
    sampleEvent({ code: "request.approved", digest: "d" }),
    sampleEvent({ code: "grant.activated", details: { until: endsAt } }),
  ];
  settings = new Map();
  hasDiskRoom = true;
  /** Runs at the start of each transaction, as another replica's commit may. */
  beforeTransaction = () => undefined;

  rules = [makeRule("reads", { verbs: reads }, { kind: "allow" })];
  pod = {
    metadata: { name: "cart-0", uid: target.podUid },
    spec: { containers: [{ name: "cart" }] },
    status: { containerStatuses: [{ name: "cart", state: { running: {} } }] },
  };
  /** The calls for a stream that have reached the cluster. */
  streams = [];
  exit = Promise.withResolvers();
  /** The bot's messages to the terminal, and the output that it passed on. */
  said = [];
  shown = [];
  errors = [];

  cluster = this.#cluster();
  deps = this.#deps();
  session = this.#session();

  /** With null, the terminal has only just connected. */
  constructor(shell = {}) {
    this.shell = shell && sampleShell(shell);
    if (shell === null) return;

    const pod = { ref, target, places: [makePlace({ kind: "pod", name: "cart-0" })] };
    this.session.holder = holder;
    this.session.stored = { shell: this.shell, pod, grant: this.grant };
  }

  /** Replaces a record, so that who has read it earlier keeps the old one. */
  change(record, fields) {
    this[record] = fields && { ...this[record], ...fields };
  }

  halt() {
    this.settings.set("halted", { by: "ben", reason: "an outage", at: createdAt });
  }

  deny(match) {
    this.rules.push(makeRule("closed", match, { kind: "deny", reason: "Closed." }));
  }

  events(wanted) {
    return this.audit.filter(({ code }) => code === wanted);
  }

  /** Lets a second pass, and the work end that it starts. */
  async nextRound() {
    this.clock.advance(1_000);
    await new Promise((resolve) => setImmediate(resolve));
  }

  #cluster() {
    return {
      ...clustersOf({ cluster: "prod", namespaces: ["shop"], objects: ["shop/pods/cart-0"] }).get("prod"),
      read: async () => this.pod,
      list: async () => ({ items: [], remaining: 0 }),
      terminal: async (call) => {
        const refusal = await call.checkBeforeSend();
        if (refusal !== null) return { kind: "refused", refusal };

        this.streams.push(call);
        return { kind: "started", ended: this.exit.promise, resume() {}, close() {} };
      },
    };
  }

  #store() {
    const seen = new Set();
    const tx = {
      requests: { get: async () => this.request },
      grants: { get: async () => this.grant, list: async () => [this.grant] },
      shells: {
        get: async () => this.shell,
        list: async ({ states }) => (states.includes(this.shell?.state) ? [this.shell] : []),
        put: async (shell) => Object.assign(this, { shell }),
        remove: async () => this.change("shell", null),
      },
      recordings: {
        get: async () => null,
        append: async () => [],
        setState: async () => undefined,
        storedBytes: async () => 0,
        hasDiskRoom: async () => this.hasDiskRoom,
      },
      audit: {
        list: async ({ code, codes = [code] }) => codes.flatMap((one) => this.events(one)),
        append: async (event) => ({ ...event, seq: this.audit.push(event), hash: "h", at: createdAt }),
      },
      settings: { get: async (name) => this.settings.get(name) ?? null },
      seen: { mark: async (key) => !seen.has(key) && Boolean(seen.add(key)) },
      outbox: { put: async () => undefined },
    };
    const transact = async (work) => {
      this.beforeTransaction();
      return work(tx);
    };
    return { ...tx, transact };
  }

  #deps() {
    const clusters = { all: () => [this.cluster.info], get: () => this.cluster, as: () => clusters };
    const recordings = { keepForMs: hourMs, outputMegabytes: 1, totalMegabytes: 1 };
    const config = { command: "/ops", web: null, access: { namespace: "grants" }, recordings };
    return {
      clock: this.clock,
      store: this.#store(),
      clusters,
      config,
      random,
      log: { ...silent, error: (text, fields) => this.errors.push([text, fields]) },
      channels: { audit: "C1" },
      verbs: new Map(reads.map((name) => [name, { name, kind: "read", params: {} }])),
      people: { person: async () => holder },
      inForce: () => config,
      policy: () => makePolicy([...this.rules]),
      clusterNamesOf: () => ({ user: clusterUser }),
      checkChangesAllowed: () => null,
      checkAuditWritable: () => null,
      nudge() {},
    };
  }

  #session() {
    const service = {
      commandDeps: { deps: this.deps },
      admit: async () => holder,
      accountOf: () => holder.account.userId,
      poll: new ShellPoll(this.deps, new AbortController().signal),
    };
    const connection = {
      line: Promise.resolve({ words: "exec -it cart-0 -n shop -- sh".split(" "), context: null }),
      closed: Promise.withResolvers().promise,
      size: { columns: 80, rows: 24 },
      onInput: null,
      send: (message) => this.said.push(message),
      close: (message) => this.said.push(message),
      write: (bytes) => this.shown.push(String(bytes)) > 0,
      keepAlive() {},
    };
    return new Session(service, connection, { subject: {}, expiresAt: createdAt + 5_000 });
  }
}
