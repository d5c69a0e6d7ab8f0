// Pins each cluster's name to the cluster that was accepted under it, and records when a different one answers.
import { rename } from "node:fs/promises";
import type { Config } from "../core/config/config.ts";
import {
  acceptClusterCommand,
  findReplacedCluster,
  formatReplaced,
  namesOfUid,
} from "../core/policy/replaced-cluster.ts";
import type { Store, Tx } from "../core/ports/store.ts";
import {
  type ClusterIdentities,
  parseIdentities,
  type ReplacedCluster,
  withIdentity,
} from "../core/records/cluster-identity.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { appendAudit } from "../dispatch/append-audit.ts";
import { plainEvent } from "../dispatch/audit-events.ts";
import { acceptCluster } from "../dispatch/execute/accept-cluster.ts";
import type { AnsweredCluster } from "../integrations/kubernetes/identity.ts";
import { acceptFile, readAcceptFile } from "./stored-policy.ts";

interface IdentityStoreDeps {
  readonly config: Pick<Config, "clusters" | "dataDirectory">;
  readonly store: Store;
  readonly auditChannel: string;
}

const settingKey = "cluster-identities";

export class AcceptedClusters {
  readonly #deps: IdentityStoreDeps;
  readonly #names: readonly string[];
  /** The names that this start was the first to see. */
  readonly #introduced = new Set<string>();
  /** Name → the uid that this process last found to be the accepted one. */
  readonly #confirmed = new Map<string, string>();
  #identities: ClusterIdentities = new Map();

  constructor(identityStoreDeps: IdentityStoreDeps) {
    this.#deps = identityStoreDeps;
    this.#names = identityStoreDeps.config.clusters.map(({ name }) => name);
  }

  /** Stores the address of each new name, and applies `accept-policy`. Call it before any cluster is asked. */
  async start(addresses: ReadonlyMap<string, string>): Promise<void> {
    const { config, store, auditChannel } = this.#deps;
    const lines = [...(await readAcceptFile(config)).matchAll(/^accept cluster (\S+) (\S+)\s*$/gm)];
    await store.transact(async (tx) => {
      for (const [name, address] of addresses) {
        const identities = parseIdentities(await tx.settings.get(settingKey));
        if (identities.has(name)) continue;
        this.#introduced.add(name);
        await tx.settings.set(settingKey, withIdentity(identities, name, { address }));
      }
      const by = "somebody on the bot's machine, without approval";
      for (const [, cluster = "", uid = ""] of lines)
        await acceptCluster(tx, { cluster, uid, by }, (event) => appendAudit(tx, event, auditChannel));
    });
    if (lines.length > 0) await rename(acceptFile(config), `${acceptFile(config)}.done`);
  }

  /** Reads what is stored again, after a request or another replica changed it. */
  async refresh(): Promise<void> {
    this.#identities = parseIdentities(await this.#deps.store.settings.get(settingKey));
  }

  /**
   * Returns null if the cluster that answered is the accepted one. `beforeUse` finishes before this process first
   * returns null. Throws if the store is unavailable.
   */
  async check(answered: AnsweredCluster, beforeUse: () => Promise<void>): Promise<Refusal | null> {
    const { cluster, uid } = answered;
    if (this.#identities.get(cluster)?.uid === uid && this.#confirmed.get(cluster) === uid) return null;
    this.#confirmed.delete(cluster);
    const replaced = await this.#deps.store.transact((tx) => this.#compare(tx, answered));
    await this.refresh();
    if (replaced !== null) return replacedRefusal(replaced);
    await beforeUse();
    this.#confirmed.set(cluster, uid);
    return null;
  }

  /** Includes what any replica has seen, so that all replicas plan the same `policy apply`. */
  async replaced(): Promise<readonly ReplacedCluster[]> {
    await this.refresh();
    return this.#names.flatMap((cluster) => {
      const uid = this.#identities.get(cluster)?.other ?? "";
      return uid === "" ? [] : [findReplacedCluster(this.#identities, { cluster, uid }, this.#names)];
    });
  }

  async #compare(tx: Tx, answered: AnsweredCluster): Promise<ReplacedCluster | null> {
    const { cluster, uid } = answered;
    const identities = parseIdentities(await tx.settings.get(settingKey));
    const stored = identities.get(cluster);
    if (stored?.uid === uid) {
      if (stored.other !== "") await tx.settings.set(settingKey, withIdentity(identities, cluster, { other: "" }));
      return null;
    }
    if (this.#isFirstAnswer(identities, answered)) {
      await acceptCluster(tx, { cluster, uid, by: "its first answer" }, (event) => tx.audit.append(event));
      return null;
    }
    const replaced = findReplacedCluster(identities, answered, this.#names);
    if (stored?.other === uid) return replaced;
    await tx.settings.set(settingKey, withIdentity(identities, cluster, { other: uid }));
    await appendAudit(tx, replacedEvent(replaced), this.#deps.auditChannel);
    return replaced;
  }

  /** The address must match the stored one. Otherwise, blocking a cluster's first answer would let another take its name. */
  #isFirstAnswer(identities: ClusterIdentities, { cluster, uid, address }: AnsweredCluster): boolean {
    const stored = identities.get(cluster);
    if (stored?.uid !== "" || stored.address !== address) return false;
    const isNew = (name: string): boolean => this.#introduced.has(name);
    return namesOfUid(identities, uid, this.#names).every((name) => isNew(name) && isNew(cluster));
  }
}

function replacedRefusal(replaced: ReplacedCluster): Refusal {
  return refuse(
    "cluster-replaced",
    `${formatReplaced(replaced)} The bot changes nothing there until that is approved.`,
    "The bot's admin must check the kubeconfig. If the change is meant: `/ops policy apply because REASON`",
  );
}

function replacedEvent(replaced: ReplacedCluster) {
  const { cluster, answered: uid, accepted } = replaced;
  const accept = `to accept it, type \`/ops policy apply because …\`; if nobody can approve it, run \`${acceptClusterCommand(replaced)}\``;
  return plainEvent("cluster.replaced", { actor: null, details: { cluster, uid, accepted: accepted || null, accept } });
}
