// Checks that the `helm` program is new enough for a revision that was applied server-side.

import type { RevisionHead } from "../../../core/ports/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { type HelmParts, runReadOnly } from "./calls.ts";

/** Server-side apply and its flag `--force-conflicts` came with this major version. */
const firstMajor = 4;

export async function checkServerSideApply(
  parts: HelmParts,
  { name, revision }: RevisionHead,
): Promise<Refusal | null> {
  const result = await runReadOnly(parts, { api: parts.reader }, { args: ["version", "--short"] });
  if (isRefusal(result)) return result;
  const [version, major] = /^v(\d+)[.\d]*/.exec(result.output) ?? [];
  if (Number(major) >= firstMajor) return null;

  const has = version === undefined ? "The bot's helm program does not say its version" : `The bot has Helm ${version}`;
  return refuse(
    "no-such-system",
    `Revision ${revision} of Helm release ${name} was applied server-side, which needs Helm ${firstMajor}. ${has}.`,
    `The bot's admin must put Helm ${firstMajor} on its PATH: see docs/use/delivery/helm.md.`,
  );
}
