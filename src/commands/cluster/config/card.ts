// Says on the card who uses the changed keys of a ConfigMap, and what happens to each of them.

import type { UserEffect } from "../../../core/records/config-users.ts";
import { formatFirst } from "../../../core/text/format-list.ts";
import type { PodOwner } from "../../../kubernetes/config-maps/pod-owners.ts";
import { type ConfigChange, type FoundUser, findOwnUses } from "./users.ts";

/** A phone shows this many in a line. The risks name every workload that restarts. */
const maxNamed = 8;

export const formatName = ({ ref, controller }: PodOwner & Pick<FoundUser, "controller">): string =>
  controller === undefined ? `${ref.kind.kind} ${ref.name}` : `the pods of ${controller}`;

export function formatFew(names: readonly string[]): string {
  return formatFirst(names, maxNamed);
}

const formatUser = (user: FoundUser): string =>
  `${formatName(user)} (${user.ways.join(", ") || "reads none of these keys"})`;

export function formatUsers(users: readonly FoundUser[], change: ConfigChange): readonly string[] {
  if (users.length === 0)
    return [change.keys.length === 0 ? "The cluster has these values, so nothing restarts." : nobodyLine];
  return [...formatEffects(users, change), ...formatFilesHint(users)];
}

export function formatEffects(users: readonly FoundUser[], change: Pick<ConfigChange, "isRenamed">): readonly string[] {
  const sentences: Readonly<Record<Exclude<UserEffect, "blocked">, (names: string) => string>> = {
    restart: (names) => `Once the cluster has the values, the bot restarts ${names}.`,
    owner: (names) =>
      `${change.isRenamed ? "The ConfigMap's new name" : "The changed pod template"} restarts ${names}.`,
    reloader: (names) => `Reloader restarts ${names}.`,
    "reloader-run": (names) => `Reloader starts a run of ${names} at once.`,
    files: (names) => `Not restarted: ${names}. The kubelet refreshes the files, and the program must read them again.`,
    "next-run": (names) => `The next run gets the values: ${names}.`,
    keeps: (names) => `Not restarted, and so with the old values: ${names}.`,
  };
  const lines = Object.entries(sentences).flatMap(([effect, sentence]) => {
    const names = users.filter((user) => user.effect === effect).map(formatUser);
    return names.length === 0 ? [] : [sentence(formatFew(names))];
  });
  const blocked = users.filter(({ effect }) => effect === "blocked");
  const blockedLines = [...Map.groupBy(blocked, ({ blocker }) => blocker)].map(
    ([blocker, group]) => `The old values stay in ${formatFew(group.map(formatUser))}. ${blocker}`,
  );
  return [...lines, ...blockedLines];
}

const nobodyLine = "No workload or pod mounts these keys or has them as variables, so nothing restarts.";

function formatFilesHint(users: readonly FoundUser[]): readonly string[] {
  const mounting = users.filter(({ effect, ways }) => effect === "restart" && ways.every((way) => way === "volume"));
  if (mounting.length === 0) return [];
  return [
    `The kubelet refreshes the files of ${formatFew(mounting.map(formatName))}, but a program may read them only at its start. If it reads them again, add --restart needed.`,
  ];
}

/** Somebody who sets a key that `env` overrides would wait in vain. */
export function formatOverridden(owners: readonly PodOwner[], { configMap, keys }: ConfigChange): readonly string[] {
  return keys.flatMap((key) => {
    const overriding = owners.filter((owner) => {
      const uses = findOwnUses(owner, configMap);
      const isPassedOn = uses.some(({ way, keys: own }) => way === "env" && own?.includes(key));
      return !isPassedOn && uses.some(({ overridden }) => overridden?.includes(key));
    });
    return overriding.length === 0
      ? []
      : [`A variable in env overrides ${key} in ${formatFew(overriding.map(formatName))}.`];
  });
}
