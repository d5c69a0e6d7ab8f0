// Compares the passkeys of a restored store with those of the store that it replaced.

import { fingerprintOf, type Passkey } from "../../../core/records/passkey.ts";
import { visible } from "../../../core/text/visible.ts";
import { readPasskeys } from "../../../store/backup/open-records.ts";
import type { StoreReader } from "../../../store/backup/replaced.ts";

export interface RestoredPasskeys {
  /** Those that work again once the restore is accepted. */
  readonly keys: readonly Passkey[];
  /** Those of them that were removed after the backup. Null if that is not known. */
  readonly removed: readonly Passkey[] | null;
}

export async function comparePasskeys(present: StoreReader, replaced: StoreReader | null): Promise<RestoredPasskeys> {
  const keys = (await readPasskeys(present)).filter(({ removedAt }) => removedAt === null);
  const later = replaced === null ? null : await readPasskeys(replaced).catch(() => null);
  if (later === null) return { keys, removed: null };

  const removedIds = new Set(later.filter(({ removedAt }) => removedAt !== null).map(({ id }) => id));
  return { keys, removed: keys.filter(({ id }) => removedIds.has(id)) };
}

export function formatPasskey(key: Passkey): string {
  return visible(`${fingerprintOf(key)} of ${key.owner.name} (${key.owner.userId})`);
}

export function describePasskeys({ keys, removed }: RestoredPasskeys): readonly string[] {
  if (keys.length === 0) return [];

  const lines = keys.map(
    (key) => `- ${formatPasskey(key)}${removed?.includes(key) ? ": removed after the backup" : ""}`,
  );
  const unknown = "It is not known which were removed after the backup. Look for that in the audit channel.";
  return [
    "With the acceptance, these passkeys work again. To remove them all instead, accept with --remove-passkeys.",
    ...lines,
    ...(removed === null ? [unknown] : []),
  ];
}
