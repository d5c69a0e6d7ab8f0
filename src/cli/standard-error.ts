// Writes to the standard error output without blocking the event loop, whether it is a pipe or a file.
import { fstatSync, write } from "node:fs";
import type { WriteChunk } from "./log-lines.ts";

export function createStderrWriter(): WriteChunk {
  if (!isPipe()) return (piece, done) => writeAll({ piece, done }, 0);
  const { stderr } = process;
  // Each write gets its own error through its callback. A closed reader is not a fault of the bot.
  stderr.on("error", () => undefined);
  return (piece, done) => void stderr.write(piece, (error) => done(error ?? null, error ? 0 : piece.length));
}

/** Kills the process, because Node waits for a write to a file or a terminal before it exits, even if the write hangs. */
export function killIfWriteHangs(): void {
  if (!isPipe()) process.kill(process.pid, "SIGKILL");
}

function isPipe(): boolean {
  const stats = fstatSync(2);
  return stats.isFIFO() || stats.isSocket();
}

/** A nearly full disk accepts part of a write, and reports the error only for the rest. */
function writeAll(input: { readonly piece: Buffer; readonly done: Parameters<WriteChunk>[1] }, offset: number): void {
  const { piece, done } = input;
  write(2, piece, offset, (error, bytes) => {
    if (error !== null) done(error, offset);
    else if (offset + bytes === piece.length) done(null, piece.length);
    else writeAll(input, offset + bytes);
  });
}
