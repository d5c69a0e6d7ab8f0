// Lists the halts and freezes that a restore has lost. Their reasons are left out, since they may be private.
import { isDeepStrictEqual } from "node:util";
import { numberAt, textAt } from "../../../core/json/json.ts";
import { formatFrozenScope, type StoredFreeze } from "../../../core/records/freezes.ts";
import { haltTexts } from "../../../core/records/halt.ts";
import { readStoredFreezes } from "../../../core/records/stored-freezes.ts";
import { plainTime } from "../../../core/time/plain-time.ts";
import { readSetting } from "../../../store/backup/open-records.ts";
import type { StoreReader } from "../../../store/backup/replaced.ts";
import type { Comparison } from "./comparison.ts";

const remedies = {
  halted: "Unless the restore is accepted with --halt, type afterwards: `/ops halt because …`",
  "agents-halted": "After the acceptance, type: `/ops halt agents because …`",
} as const;

export async function lostHalts({ replaced, present }: Comparison): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const setting of ["halted", "agents-halted"] as const) {
    const halt = await readSetting(replaced, setting);
    if (halt === null || (await readSetting(present, setting)) !== null) continue;
    const since = plainTime(numberAt(halt, 0, "at"));
    lines.push(`${haltTexts[setting].what} were halted by ${textAt(halt, "by")} at ${since}. ${remedies[setting]}`);
  }
  return lines;
}

export async function lostFreezes({ replaced, present, now }: Comparison): Promise<readonly string[]> {
  const kept = await readFreezes(present);
  return (await readFreezes(replaced))
    .filter((freeze) => freeze.until > now && !kept.some((other) => isDeepStrictEqual(other, freeze)))
    .map(formatFreeze);
}

async function readFreezes(store: StoreReader): Promise<readonly StoredFreeze[]> {
  const freezes = readStoredFreezes(await readSetting(store, "freezes"));
  if (freezes === null) throw new Error("the stored freezes are malformed");
  return freezes;
}

function formatFreeze(freeze: StoredFreeze): string {
  const { name, by, from, until, window } = freeze;
  const remedy = window === undefined ? "Set it again with `/ops freeze`." : "Open this upgrade window again.";
  return `${name}: ${by.name} froze ${formatFrozenScope(freeze)} from ${plainTime(from)} until ${plainTime(until)}. ${remedy}`;
}
