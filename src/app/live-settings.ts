// Keeps the running bot in step with the accepted settings, and lists what can block all changes.

import { type ChangeBlockers, firstRefusal } from "../core/components.ts";
import { readPlugins } from "../core/config/plugins.ts";
import type { Refusal } from "../core/refusal.ts";
import type { AppContext } from "./base.ts";
import { AcceptedClusters } from "./cluster-identities.ts";
import { features } from "./features.ts";
import type { OpenedIdentity } from "./identity.ts";
import type { LiveSystems } from "./live.ts";
import { openLiveSystems } from "./live.ts";
import type { StartupComponents } from "./opened.ts";
import type { OpenedPlugins } from "./plugins/open.ts";
import { checkWritable } from "./read-only-run.ts";
import type { ReplicaSync } from "./replica-sync.ts";
import { noReplicaSync, startReplicaSync } from "./replica-sync.ts";
import { makePendingRestart } from "./when-idle.ts";

export interface LiveSettings {
  readonly liveSystems: LiveSystems;
  readonly pluginVerbs: OpenedPlugins["verbs"];
  readonly acceptedClusters: AcceptedClusters;
  readonly blockers: ChangeBlockers;
  /** Resolves when accepted settings need a restart, and the bot is ready for it. */
  readonly restartNeeded: Promise<void>;
  /** The first blocker's refusal, or null. */
  checkChangesAllowed(): Refusal | null;
  configureFeatures(): Promise<void>;
  /** Reads the accepted settings from the store, and applies them. */
  reload(): Promise<void>;
}

export async function followSettings(
  base: AppContext,
  components: StartupComponents,
  { accountOf, readLinks }: OpenedIdentity,
): Promise<LiveSettings> {
  const { inForce, secrets, clock, log } = base;
  const { policy, workspace } = components;
  const { store } = components.record;
  const { accessTargets, openBroker } = components.options;
  const { restartNeeded, whenIdle: restartWhenIdle } = makePendingRestart(base, store);
  const { systems: plugins, verbs: pluginVerbs } = await loadAcceptedPlugins(base, components, restartWhenIdle);
  const liveSystems = openLiveSystems({ inForce, secrets, clock, log, accountOf, accessTargets, openBroker, plugins });
  base.closing.add(() => liveSystems.close());
  const acceptedClusters = new AcceptedClusters({ ...base, store, auditChannel: workspace.channels.audit });

  const configureFeatures = async (): Promise<void> => {
    for (const feature of features) await feature.onConfig?.({ ...base, store, systems: liveSystems.systems });
  };
  const reload = async (): Promise<void> => {
    await Promise.all([policy.refresh(), acceptedClusters.refresh()]);
    liveSystems.follow();
    await configureFeatures();
    if (policy.restartRefusal() !== null) restartWhenIdle();
  };

  const reloaders = { links: readLinks, settings: () => reloadWithRestores(components, reload) };
  const replicaSync = base.database === null ? noReplicaSync : await startReplicaSync({ ...base, store, reloaders });
  base.closing.add(() => replicaSync.stop());
  const blockers = listBlockers(base, components, replicaSync);
  const checkChangesAllowed = (): Refusal | null => firstRefusal(blockers);
  return {
    liveSystems,
    pluginVerbs,
    acceptedClusters,
    blockers,
    restartNeeded,
    checkChangesAllowed,
    configureFeatures,
    reload,
  };
}

/** The import is lazy, so that a bot without plugins loads none of the code that hosts them. */
async function loadAcceptedPlugins(
  base: AppContext,
  { record }: StartupComponents,
  restart: () => void,
): Promise<OpenedPlugins> {
  if (readPlugins(base.inForce().file).length === 0) return { systems: [], verbs: [] };
  const { openPlugins } = await import("./plugins/open.ts");
  return openPlugins(base, record.restores, restart);
}

async function reloadWithRestores(
  { record, checkpointer }: StartupComponents,
  reload: () => Promise<void>,
): Promise<void> {
  const wasWaiting = record.restores.waiting() !== null;
  await Promise.all([record.restores.refresh(), reload()]);
  // The replica that accepted the restore has accepted the log too.
  if (wasWaiting && record.restores.waiting() === null) void checkpointer.check();
}

function listBlockers(base: AppContext, components: StartupComponents, replicaSync: ReplicaSync): ChangeBlockers {
  const { record, checkpointer, clockWatch, policy } = components;
  return {
    restore: () => record.restores.refusal(),
    record: () => checkpointer.logRefusal(),
    checkpoints: () => checkpointer.savingRefusal(),
    clock: clockWatch.refusal,
    store: () => checkWritable(base) ?? replicaSync.refusal(),
    restart: policy.restartRefusal,
  };
}
