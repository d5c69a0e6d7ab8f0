// Decides which test files `npm test` runs, which it leaves to `npm run test:full`, and how they are grouped.
import { existsSync, globSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { mainFiles, slowFiles, slowFolders } from "./quick-set.ts";

export interface Group {
  readonly name: string;
  readonly files: readonly string[];
  /** How many processes share the files. */
  readonly processes: number;
}

interface Load {
  readonly processesPerCore: number;
  /** For each process. It first loads and compiles the whole program, which pays only with enough files. */
  readonly minFiles: number;
}

/** Whole bots wait about as long as they work. */
const botLoad: Load = { processesPerCore: 2, minFiles: 12 };
/** These files seldom wait, and two such groups run at once. */
const lightLoad: Load = { processesPerCore: 0.5, minFiles: 50 };

/** A core has up to three processes, of a little over 1 GiB each. */
const bytesPerCore = 4 * 2 ** 30;

/** Their tests start whole bots. */
const botFolders = ["test/scenarios/", "test/guarantees/", "test/cli/", "test/released/"];
/** Their tests run against fake servers. */
const serverFolders = ["test/commands/", "test/contracts/", "test/demo/", "test/integrations/"];

/** They start first. A process that came to one of them last would run on alone, and leave a core idle. */
const longFiles = [
  "test/scenarios/say.test.ts",
  "test/scenarios/slack-fails.test.ts",
  "test/scenarios/undo-if-worse.test.ts",
  "test/scenarios/undo-through-git.test.ts",
  "test/scenarios/undo-through-helm.test.ts",
  "test/scenarios/ways/properties.test.ts",
];

const isIn = (folders: readonly string[], file: string): boolean => folders.some((folder) => file.startsWith(folder));

export const findTestFiles = (): readonly string[] => globSync("test/**/*.test.ts").toSorted();

/** A file is quick unless it, or its folder, is listed as slow. */
export function isQuick(file: string): boolean {
  return mainFiles.includes(file) || !(slowFiles.includes(file) || isIn(slowFolders, file));
}

/** The listed files and folders that are not there, as after a rename. */
export function findMissingPaths(): readonly string[] {
  const listed = new Set([...mainFiles, ...slowFiles, ...slowFolders, ...botFolders, ...serverFolders, ...longFiles]);
  return [...listed].filter((path) => !existsSync(path));
}

/** Each file is in exactly one group. Empty groups are left out. */
export function groupFiles(files: readonly string[], cores = countUsableCores()): readonly Group[] {
  const ordered = files.toSorted((a, b) => Number(longFiles.includes(b)) - Number(longFiles.includes(a)));
  const bots = ordered.filter((file) => isIn(botFolders, file));
  const servers = ordered.filter((file) => isIn(serverFolders, file));
  const units = ordered.filter((file) => !isIn([...botFolders, ...serverFolders], file));

  const groups = [makeGroup("units", units, { cores, ...lightLoad })];
  if (bots.length > lightLoad.minFiles) {
    groups.push(makeGroup("commands and integrations", servers, { cores, ...lightLoad }));
    groups.push(makeGroup("scenarios", bots, { cores, ...botLoad }));
  } else {
    groups.push(makeGroup("scenarios, commands and integrations", [...bots, ...servers], { cores, ...lightLoad }));
  }
  return groups.filter((group) => group.files.length > 0);
}

function makeGroup(name: string, files: readonly string[], load: Load & { readonly cores: number }): Group {
  const byCores = Math.ceil(load.cores * load.processesPerCore);
  const byFiles = Math.floor(files.length / load.minFiles);
  return { name, files, processes: Math.max(1, Math.min(byCores, byFiles)) };
}

/** Fewer than the machine has where its memory, or the container's, would not hold their processes. */
export function countUsableCores(cores = availableParallelism(), memoryBytes = readMemoryBytes()): number {
  return Math.max(1, Math.min(cores, Math.round(memoryBytes / bytesPerCore)));
}

function readMemoryBytes(): number {
  // Without a limit, Node answers 0 or a number beyond all memory.
  return Math.min(totalmem(), process.constrainedMemory() || totalmem());
}
