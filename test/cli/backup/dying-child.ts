// Restores a backup into a data directory, and is killed before its Nth step on the disk: DIRECTORY FILE N.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { readBackup } from "../../../src/store/backup/read.ts";
import { replaceStore } from "../../../src/store/backup/replace.ts";
import { replacementFrom } from "../../../src/store/backup/restored-rows.ts";

const [directory = "", file = "", steps] = process.argv.slice(2);
let left = Number(steps);

function step(): void {
  left -= 1;
  if (left === 0) process.kill(process.pid, "SIGKILL");
}

for (const name of ["linkSync", "renameSync", "rmSync"] as const) {
  const real = fs[name] as (path: string, ...rest: unknown[]) => void;
  Object.assign(fs, {
    [name]: (path: string, ...rest: unknown[]) => {
      if (fs.existsSync(path)) step();
      real(path, ...rest);
    },
  });
}
syncBuiltinESMExports();

const replacement = replacementFrom(await readBackup(fs.createReadStream(file)), { id: "mark", at: Date.now() });

async function* rows() {
  for await (const one of replacement.rows) {
    if (one.row.name === "restored") step();
    yield one;
  }
}

await replaceStore(directory, { ...replacement, rows: rows() });
step();
