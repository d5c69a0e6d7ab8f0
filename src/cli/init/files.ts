// Writes the files of a draft. It shows what would change in an existing file, and asks first.
import { chmodSync, existsSync, mkdirSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { createTwoFilesPatch } from "diff";
import { readLimited } from "../../core/files/read-limited.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { UsageError } from "../args.ts";
import { readText } from "./draft.ts";
import { Cancelled, type Questions } from "./questions.ts";

export interface OutputFile {
  readonly file: string;
  readonly text: string;
  /** Only its owner may read it, and its text is never shown. */
  readonly isSecret?: boolean;
  /** Harmless lines are added to it, so nobody is asked. */
  readonly onlyGrows?: true;
}

const maxDiffLines = 40;

/** Writes all or none, and returns the files that changed. */
export async function writeFiles(
  questions: Questions,
  files: readonly OutputFile[],
  mayOverwrite: boolean,
): Promise<readonly string[]> {
  const changed = files
    .map((file) => ({ ...file, before: readText(file.file) }))
    .filter(({ text, before }) => text !== before);
  const existing = changed.filter(({ before, onlyGrows }) => before !== null && onlyGrows !== true);
  if (existing.length > 0 && !mayOverwrite) {
    for (const { file, text, before, isSecret } of existing)
      questions.print(isSecret === true ? `${file}: its secrets change.` : formatDiff(file, before ?? "", text));
    const names = existing.map(({ file }) => file).join(", ");
    if (!questions.isInteractive) throw new UsageError(`This would change ${names}. To allow it, add --overwrite.`);
    if (!(await questions.confirm(`Change ${names}?`, false))) throw new Cancelled();
  }
  // Write temporary files first, so that a full disk fails before any file is replaced.
  const staged: (readonly [temporary: string, target: string])[] = [];
  try {
    for (const { file, text, isSecret } of changed) {
      mkdirSync(dirname(file), { recursive: true });
      const target = existsSync(file) ? realpathSync(file) : file;
      const temporary = `${target}.${process.pid}.tmp`;
      staged.push([temporary, target]);
      const hasCrlf = existsSync(target) && readLimited(target).includes("\r");
      writeFileSync(temporary, hasCrlf && isSecret !== true ? text.replaceAll("\n", "\r\n") : text, {
        flag: "wx",
        ...(isSecret === true && { mode: 0o600 }),
      });
      if (isSecret !== true && existsSync(target)) chmodSync(temporary, statSync(target).mode);
    }
    for (const [temporary, target] of staged) renameSync(temporary, target);
  } finally {
    for (const [temporary] of staged) rmSync(temporary, { force: true });
  }
  return changed.map(({ file }) => file);
}

function formatDiff(file: string, before: string, after: string): string {
  const patch = createTwoFilesPatch(file, file, redact(before), redact(after), "", "", {
    context: 0,
  });
  const lines = patch.split("\n").filter((line) => /^[+-](?!\+\+ |-- )/.test(line));
  const more = lines.length > maxDiffLines ? [`… and ${lines.length - maxDiffLines} more lines`] : [];
  return [`${file}:`, ...lines.slice(0, maxDiffLines), ...more].join("\n");
}
