// Holds `locate` to one row of a table of layouts.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { diffArrays } from "diff";
import { applySplices, type FileChange } from "../../../../src/core/records/git.ts";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { locate } from "../../../../src/features/git/locate/locate.ts";
import type { Search } from "../../../../src/features/git/locate/wanted.ts";
import { type Row, withSearch } from "./layout.ts";

export const checkRow = (row: Row, ports: Pick<Search, "renderer" | "manifests">): Promise<void> =>
  withSearch(row, ports, async (search, rendered) => {
    const found = await locate(search);
    const { gives } = row;
    const said = isRefusal(found) ? `${found.code}: ${found.message}` : JSON.stringify(found.files);
    if (gives instanceof RegExp) return assert.ok(isRefusal(found) && gives.test(said), said);
    assert.ok(!isRefusal(found), said);
    assert.deepEqual(Object.fromEntries(found.files.map(({ path, diff }) => [path, diff])), gives);
    for (const file of found.files) {
      const before = readFileSync(join(search.trees[0].directory, file.path), "utf8");
      const after = applySplices(before, file.splices);
      assert.deepEqual([file.before, file.after], [hash("sha256", before), hash("sha256", after)]);
      assert.deepEqual(changedLines(before, after).toSorted(), file.diff.toSorted(), "the diff shows all that changes");
    }
    assert.deepEqual(
      found.renders.map(({ app }) => app.title),
      row.changes ?? [row.app.title],
    );
    assert.equal(rendered.length, row.renders ?? 2, `renders: ${rendered.join(", ")}`);
    if (row.undo !== undefined) await checkUndo({ ...search, fields: row.undo }, found.files);
  });

async function checkUndo(search: Search, files: readonly FileChange[]): Promise<void> {
  for (const { path, splices } of files) {
    const file = join(search.trees[0].directory, path);
    writeFileSync(file, applySplices(readFileSync(file, "utf8"), splices));
  }
  const undone = await locate({ ...search, trees: [{ ...search.trees[0] }] });
  assert.ok(!isRefusal(undone), JSON.stringify(undone));
  assert.deepEqual(
    undone.files.map(({ path, after }) => [path, after]),
    files.map(({ path, before }) => [path, before]),
    JSON.stringify(undone.files),
  );
}

function changedLines(before: string, after: string): readonly string[] {
  const lines = (text: string) => text.split(before.includes("\r\n") ? "\r\n" : "\n");
  return diffArrays(lines(before), lines(after)).flatMap(({ added, removed, value }) =>
    added || removed ? value.map((line) => `${added ? "+" : "-"}${line}`) : [],
  );
}
