// Accepts new keys in the place of lost or replaced ones.

import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { acceptCommand } from "../../core/files/accept-command.ts";
import {
  acceptKeysFile,
  acceptKeysLine,
  costOfNewKeys,
  type KeyName,
  keyNames,
  missingKeys,
} from "../../core/files/lost-keys.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { UsageError } from "../args.ts";
import { keysToAccept } from "../doctor/keys.ts";
import { type AcceptContext, type Answer, nothingToAcceptRefusal, submitAcceptance } from "./submit.ts";

export async function acceptKeys(
  context: AcceptContext,
  args: readonly string[],
  { replaces }: { readonly replaces: boolean },
): Promise<Answer> {
  const requested = args.flatMap((word) => word.split(",")).filter((word) => word !== "");
  const unknown = requested.find((word) => !keyNames.some((name) => name === word));
  if (unknown !== undefined || requested.length === 0)
    throw new UsageError(`There is no key “${unknown ?? ""}”. The keys are ${keyNames.join(", ")}.`);
  const names = keyNames.filter((name) => requested.includes(name));
  const refusal = checkSelection(context, { names, waiting: await keysToAccept(context), replaces });
  if (refusal !== null) return refusal;
  const { dataDirectory } = context.config;
  const movedTo = replaces ? names.flatMap((name) => setAside(join(dataDirectory, "keys", name))) : [];
  const oldKeysText =
    movedTo.length === 0 ? "" : `\nThe old keys are now ${movedTo.join(", ")}. Older backups need them.`;
  const nextStep = names.includes("audit.pem") ? `\nNext, accept the log: ${acceptCommand("")}` : "";
  return submitAcceptance(context, {
    file: acceptKeysFile(dataDirectory),
    line: acceptKeysLine(names),
    // Opening the store creates the keys and records that.
    apply: async () => undefined,
    accepted: `Accepted new keys: ${names.join(", ")}; ${costOfNewKeys(names)}.${oldKeysText}${nextStep}`,
    later: "The running bot keeps the keys that it has read. It makes and records the new ones at its next start.",
  });
}

interface KeySelection {
  readonly names: readonly KeyName[];
  readonly waiting: readonly KeyName[];
  readonly replaces: boolean;
}

function checkSelection(
  { config, bot, isStarting }: AcceptContext,
  { names, waiting, replaces }: KeySelection,
): Answer | null {
  if (replaces && (bot !== null || isStarting)) {
    const hint = "Stop the bot first. In the chart: maintenance.enabled=true";
    return { kind: "refused", message: "A running bot would go on with the old keys.", hint };
  }
  const unnamed = waiting.filter((name) => !names.includes(name));
  if (unnamed.length > 0)
    return nothingToAcceptRefusal(`The store also needs ${unnamed.join(", ")}: put that back, or name it too.`);
  // A store without requests does not need one of the keys, but `restore` still names it.
  const missing = missingKeys(config.dataDirectory, names);
  const intact = names.filter((name) => !waiting.includes(name) && !missing.includes(name));
  if (replaces || intact.length === 0) return null;
  const hint = `To replace it all the same: ${acceptCommand(`keys ${names.join(" ")} --replace`)}`;
  return { kind: "refused", message: `The store has no problem with ${intact.join(", ")}.`, hint };
}

function setAside(file: string): readonly string[] {
  if (!existsSync(file)) return [];
  const movedTo = `${file}.until-${new Date(systemClock.now()).toISOString().replaceAll(":", "-")}`;
  try {
    renameSync(file, movedTo);
    return [movedTo];
  } catch (error) {
    const hint = "If the keys are a Secret, put a new key there, and leave out --replace.";
    throw new Error(`${file} can't be set aside: ${errorMessage(error)}. ${hint}`, { cause: error });
  }
}
