// Lists what differs between two commits. It reads only the folders whose Git ids differ.

import type { ChangedFile } from "../../../core/ports/git.ts";
import { refuse } from "../../../core/refusal.ts";
import { Refused } from "./calls.ts";
import { isFile, rootEntry } from "./files.ts";
import { type Host, modes } from "./host.ts";

const maxFolders = 100;

export async function compareTrees(host: Host, from: string, to: string): Promise<readonly ChangedFile[]> {
  const changed: ChangedFile[] = [];
  const folders = [[rootEntry(from), rootEntry(to)] as const];
  for (const [oldFolder, newFolder] of folders) {
    if (folders.length > maxFolders)
      throw new Refused(refuse("over-limit", `The commit changes more than ${maxFolders} folders.`, "Look at it."));
    const before = new Map((await host.list(from, oldFolder)).map((entry) => [entry.path, entry]));
    const after = new Map((await host.list(to, newFolder)).map((entry) => [entry.path, entry]));
    for (const path of new Set([...before.keys(), ...after.keys()])) {
      const [old, now] = [before.get(path), after.get(path)];
      if (old === undefined || now === undefined || old.mode !== now.mode) changed.push({ path, isEdited: false });
      else if (old.id !== now.id && now.mode === modes.folder) folders.push([old, now]);
      else if (old.id !== now.id) changed.push({ path, isEdited: isFile(now) });
    }
  }
  return changed;
}
