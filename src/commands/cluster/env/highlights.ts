// Says on the card what the diff of variables does not show: what they override, what breaks, and likely slips.

import { isOneEditApart } from "../../../core/text/nearest.ts";
import { visible } from "../../../core/text/visible.ts";
import type { EnvChange } from "../../../kubernetes/env/changes.ts";
import type { KeysBySource } from "../../../kubernetes/env/env-from.ts";
import { formatSource } from "../../../kubernetes/env/env-from.ts";
import { findInEnvFrom, listBroken, namesInEnvFrom } from "../../../kubernetes/env/references.ts";
import { formatValueFrom, variableName, variableText, withName } from "../../../kubernetes/env/variables.ts";
import { listTemplateContainers } from "../../../kubernetes/template-containers.ts";
import type { EnvFacts } from "./observe.ts";
import { formatNames } from "./wording.ts";

const maxLines = 8;

export function envHighlights(facts: EnvFacts, changes: readonly EnvChange[]): readonly string[] {
  const { envFrom } = facts;
  const forEachName = (describe: Describe) =>
    changes.flatMap((change) => change.changed.flatMap((name) => describe(change, name, envFrom) ?? []));
  const lines = [
    ...new Set([
      ...changes.flatMap((change) => describeBroken(change, envFrom)),
      ...forEachName(describeNearCopy),
      ...describeAbsent(facts, changes),
      ...forEachName(describeValueFrom),
      ...forEachName(describeDuplicates),
      ...describeEnvFrom(changes, envFrom),
    ]),
  ];
  const more = lines.length > maxLines ? [`There are ${lines.length - maxLines} more such remarks.`] : [];
  return [...describeContainers(facts, changes), ...lines.slice(0, maxLines), ...more].map(visible);
}

type Describe = (change: EnvChange, name: string, known: KeysBySource) => string | null;

function describeContainers({ holder }: EnvFacts, changes: readonly EnvChange[]): readonly string[] {
  const names = changes.filter(({ changed }) => changed.length > 0).map(({ name }) => name);
  if (names.length === 0 || listTemplateContainers(holder.object).length === 1) return [];
  if (names.length === 1) return [`Only the container ${names.join()} changes.`];
  return [`The containers ${formatNames(names)} change. To choose one, add --container.`];
}

function describeBroken({ container, before, after }: EnvChange, known: KeysBySource): readonly string[] {
  return listBroken(container, [before, after], known).map(({ name, usedBy }) => {
    const why = withName(after, name).length > 0 ? `${name} is not defined before it` : `there is no ${name}`;
    const [source] = findInEnvFrom(container, known, name);
    const unless = source === undefined ? "" : `, unless ${formatSource(source)} has it`;
    return `$(${name}) in ${usedBy} will stay as that text: ${why}${unless}.`;
  });
}

/** `SHARD_1` beside `SHARD_2`, and `HTTP_PORT` beside `HTTPS_PORT`, are meant. */
function findNearName(name: string, others: readonly string[]): string | undefined {
  const simplify = (text: string) => text.toUpperCase().replaceAll(/[^A-Z\d]/g, "");
  const withoutVariant = (text: string) => simplify(text).replaceAll(/\d/g, "").replaceAll("HTTPS", "HTTP");
  const isSlip = (other: string) =>
    name.length > 4 &&
    isOneEditApart(simplify(name), simplify(other)) &&
    withoutVariant(name) !== withoutVariant(other);
  return others.includes(name)
    ? undefined
    : others.find((other) => simplify(other) === simplify(name) || isSlip(other));
}

const describeNearCopy: Describe = ({ container, before, after }, name, known) => {
  const kept = before.map(variableName).filter((other) => other === name || withName(after, other).length > 0);
  const near = findNearName(name, [...kept, ...namesInEnvFrom(container, known)]);
  return near === undefined ? null : `${name} is new, and ${near} stays as it is. Did you mean ${near}?`;
};

/** Says for each name that no chosen container has why its removal does nothing. */
export function describeAbsent(
  { containers, wanted, envFrom }: EnvFacts,
  all: readonly EnvChange[],
): readonly string[] {
  const changes = all.filter((change) => containers.some(({ name }) => name === change.name));
  return wanted.removed.flatMap((name) => explainAbsent(changes, name, envFrom) ?? []);
}

function explainAbsent(changes: readonly EnvChange[], name: string, known: KeysBySource): string | null {
  if (changes.some(({ before }) => withName(before, name).length > 0)) return null;
  const source = changes.flatMap(({ container }) => findInEnvFrom(container, known, name)).find((one) => one.isCertain);
  if (source !== undefined)
    return `${name} comes from ${formatSource(source)} (envFrom), and can only be removed there.`;
  const near = findNearName(
    name,
    changes.flatMap(({ before }) => before.map(variableName)),
  );
  return `There is no variable ${name} to remove.${near === undefined ? "" : ` Did you mean ${near}?`}`;
}

const describeValueFrom: Describe = ({ before }, name) => {
  const old = withName(before, name).at(-1);
  if (old === undefined || variableText(old) !== null) return null;
  return `${name} no longer comes from ${formatValueFrom(old)} (valueFrom).`;
};

const describeDuplicates: Describe = ({ name: container, before, after }, name) => {
  const [was, is] = [withName(before, name).length, withName(after, name).length];
  if (was < 2 || is > 1) return null;
  const outcome = is === 0 ? "All are removed." : "One remains, in the place of the first.";
  return `${container} has ${name} ${was} times, and the last one counts. ${outcome}`;
};

/** One line for each source, since a command may import many variables. */
function describeEnvFrom(changes: readonly EnvChange[], known: KeysBySource): readonly string[] {
  const found = changes.flatMap(({ container, before, after, changed }) =>
    changed.flatMap((name) => {
      const [isNew, isRemoved] = [withName(before, name).length === 0, withName(after, name).length === 0];
      const sources = isNew || isRemoved ? findInEnvFrom(container, known, name) : [];
      const source = sources.find(({ isCertain }) => isCertain) ?? sources[0];
      if (source === undefined) return [];
      const from = `${formatSource(source)} (envFrom)`;
      const certain = isNew ? `This overrides NAMES of ${from}.` : `The pods get NAMES from ${from} again.`;
      const unread = isNew ? `This may override NAMES of ${from}` : `The pods may get NAMES from ${from} again`;
      return [{ name, sentence: source.isCertain ? certain : `${unread}; the bot could not read its keys.` }];
    }),
  );
  return [...Map.groupBy(found, ({ sentence }) => sentence)].map(([sentence, all]) =>
    sentence.replace("NAMES", () => formatNames([...new Set(all.map(({ name }) => name))])),
  );
}
