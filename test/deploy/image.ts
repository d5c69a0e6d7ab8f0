// Runs the Dockerfile's steps in a directory instead of a container.
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { cached, cacheFolder } from "../node/programs.ts";
import { type Instruction, type Stage, stagesOf } from "./dockerfile.ts";

const stagesIn = (context: string) => stagesOf(readFileSync(join(context, "deploy/Dockerfile"), "utf8"));

/** What `--build-arg` gives. */
export const buildArgs: Readonly<Record<string, string>> = { COMMIT: "0123456789abcdef0123456789abcdef01234567" };

/** A base's own files, which are not there without a container. */
const ofTheBase = ["/usr/bin/tini-static"];

function place(root: string, workdir: string, path: string): string {
  return join(root, path.startsWith("/") ? path : join(workdir, path));
}

function carryOut(stage: Stage, root: string, roots: ReadonlyMap<string, string>, args: typeof buildArgs): void {
  let workdir = "/";
  const env = { ...process.env };
  for (const instruction of stage.instructions) {
    if (instruction.name === "WORKDIR") {
      workdir = instruction.text;
      mkdirSync(join(root, workdir), { recursive: true });
    } else if (instruction.name === "ARG") env[instruction.text] = args[instruction.text];
    else if (instruction.name === "COPY") copy(instruction, { root, workdir, roots });
    // Packages of the base's distribution are not ours to install here.
    else if (instruction.name === "RUN" && !instruction.text.startsWith("apt-get"))
      execFileSync("sh", ["-c", instruction.text], { cwd: join(root, workdir), env, stdio: "pipe" });
  }
}

function copy(
  { words, flags }: Instruction,
  to: { readonly root: string; readonly workdir: string; readonly roots: ReadonlyMap<string, string> },
): void {
  const target = words.at(-1) ?? "";
  const from = to.roots.get(flags.from ?? "context") ?? "";
  for (const source of words.slice(0, -1).filter((path) => !ofTheBase.includes(path))) {
    // As Docker does: into a directory by its own name, not by its path.
    const into = place(to.root, to.workdir, target.endsWith("/") ? join(target, basename(source)) : target);
    cpSync(join(from, source), into, { recursive: true, verbatimSymlinks: true });
  }
}

/** Where what the last stage holds lies, below the directory; npm's packages and Go's modules are fetched. */
export async function makeImage(parent: string, context = process.cwd(), args = buildArgs): Promise<string> {
  const roots = new Map([["context", context]]);
  for (const [index, stage] of stagesIn(context).entries()) {
    const root = stage.base.includes("golang")
      ? cacheFolder(`stage-${inputDigest(stage, context)}`)
      : join(parent, String(index));
    roots.set(stage.name ?? "last", await cached(root, (partial) => carryOut(stage, partial, roots, args)));
  }
  return roots.get("last") ?? "";
}

/** As Docker's cache has it: a stage is built again if its steps or the files that it copies change. */
function inputDigest({ instructions }: Stage, context: string): string {
  const files = instructions.filter(({ name }) => name === "COPY").flatMap(({ words }) => words.slice(0, -1));
  const inputs = [instructions, files.map((file) => readFileSync(join(context, file), "utf8"))];
  return hash("sha256", JSON.stringify(inputs)).slice(0, 12);
}

/** What its last stage says of how it is started. */
export function startedAs(context = "."): {
  readonly user: string;
  readonly entry: readonly string[];
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
} {
  const last = stagesIn(context).at(-1)?.instructions ?? [];
  const of = (wanted: string) => last.find(({ name }) => name === wanted);
  return {
    user: of("USER")?.text ?? "",
    entry: of("ENTRYPOINT")?.words ?? [],
    command: of("CMD")?.words ?? [],
    env: Object.fromEntries((of("ENV")?.words ?? []).map((word) => word.split("="))),
  };
}
