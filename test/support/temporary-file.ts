// Writes a temporary file that is removed after the test.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export function writeTemporaryFile(t: { after(work: () => void): void }, name: string, text: string): string {
  const directory = mkdtempSync(join(tmpdir(), "countersign-file-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const file = join(directory, name);
  writeFileSync(file, text);
  return file;
}
