// Lists the temporary changes that are in force, with their ends.

import type { ExpiringItem } from "../../core/records/access.ts";
import type { Deps } from "../deps.ts";
import { isUnsuspended } from "./record.ts";

export async function listTemporaryChanges({ store }: Deps): Promise<readonly ExpiringItem[]> {
  return (await store.temporaryChanges.all())
    .filter((temporary) => temporary.outcome === null && !isUnsuspended(temporary))
    .map(({ id, title, trouble, ending, endsAt, as }) => ({
      id,
      userId: as.person.account.userId,
      from: null,
      until: ending?.at ?? endsAt,
      what: trouble === null ? title : `${title} (NOT undone yet: ${trouble.says})`,
    }));
}
