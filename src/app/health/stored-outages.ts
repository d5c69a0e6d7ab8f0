// Reads the announced outages: from the store, and from a file those that were announced while the store was down.
import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { writeFileAtomic } from "../../audit/write-atomic.ts";
import { type Json, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import type { Store } from "../../core/ports/store.ts";
import type { Outage, Outages } from "./outages.ts";

const fileName = "announced-outages.json";

export async function readOutages(store: Pick<Store, "settings">): Promise<Outages> {
  return parseOutages(await store.settings.get("announced-outages"));
}

/** A file that can't be read counts as empty. */
export function readOutagesFile(directory: string): Outages {
  try {
    return parseOutages(tryJson(readFileSync(join(directory, fileName), "utf8")));
  } catch {
    return {};
  }
}

/** Never rejects: on a full disk, only the process's memory has them. */
export async function writeOutagesFile(directory: string, outages: Outages): Promise<void> {
  const writing =
    Object.keys(outages).length === 0
      ? rm(join(directory, fileName), { force: true })
      : writeFileAtomic(directory, { name: fileName, text: JSON.stringify(outages), mode: 0o600 });
  await writing.catch(() => undefined);
}

function parseOutages(stored: Json | undefined): Outages {
  return Object.fromEntries(Object.entries(mapAt(stored)).map(([name, outage]) => [name, parseOutage(outage)]));
}

function parseOutage(outage: Json | undefined): Outage {
  const runners = Object.keys(mapAt(outage, "seenBy"));
  return {
    title: textAt(outage, "title"),
    since: numberAt(outage, 0, "since"),
    notice: textAt(outage, "notice") || null,
    seenBy: Object.fromEntries(runners.map((runner) => [runner, numberAt(outage, 0, "seenBy", runner)])),
    until: numberAt(outage, 0, "until"),
  };
}
