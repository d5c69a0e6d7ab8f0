// Holds `locate` to a row that also says which objects the edit changes.
import assert from "node:assert/strict";
import { withoutHash } from "../../../../src/core/kube/generated-name.ts";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { locate } from "../../../../src/features/git/locate/locate.ts";
import type { Search } from "../../../../src/features/git/locate/wanted.ts";
import { renderedName } from "../../../../src/kubernetes/locate/pairs.ts";
import { type Row, withSearch } from "./layout.ts";

export interface TargetRow extends Omit<Row, "changes" | "renders" | "undo"> {
  /** `KIND NAME`, with `→ NAME` for a new name, and `#` for a hash. Only Deployment web by default. */
  readonly objects?: readonly string[];
  /** Changes the search, which has the repository's folder by then. */
  readonly adapt?: (search: Search) => Search | Promise<Search>;
}

const shown = (name: string): string => (withoutHash(name) === name ? name : `${withoutHash(name)}-#`);

export const checkTargets = (row: TargetRow, ports: Pick<Search, "renderer" | "manifests">): Promise<void> =>
  withSearch(row, ports, async (search) => {
    const found = await locate((await row.adapt?.(search)) ?? search);
    const said = isRefusal(found) ? `${found.code}: ${found.message}` : JSON.stringify(found.files);
    if (row.gives instanceof RegExp) return assert.ok(isRefusal(found) && row.gives.test(said), said);
    assert.ok(!isRefusal(found), said);
    assert.deepEqual(Object.fromEntries(found.files.map(({ path, diff }) => [path, diff])), row.gives);
    const objects = found.renders.flatMap(({ changed }) =>
      changed.map(({ before, after }) => {
        const [old, now] = [renderedName(before), renderedName(after)];
        return `${after.kind} ${shown(old)}${old === now ? "" : ` → ${shown(now)}`}`;
      }),
    );
    assert.deepEqual(objects.toSorted(), (row.objects ?? ["Deployment web"]).toSorted());
  });
