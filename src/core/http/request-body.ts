// Reads the body of an HTTP request, within a limit for one body and a budget for all bodies in flight at one path.
import type { IncomingMessage } from "node:http";

/** Smaller bodies cost less than their connection. They always pass, so large ones can't shut out ordinary calls. */
const smallBytes = 65_536;
const minBudgetBytes = 8 * 2 ** 20;

export interface RequestBody {
  /** `busy`: other bodies take up the budget, and sending it again later can succeed. Rejects when the connection breaks. */
  read(): Promise<Buffer | "too-large" | "busy">;
  /** Gives its bytes back to the budget. Call it when the work on the body has ended, however that went. */
  release(): void;
}

export type BodyBudget = (request: IncomingMessage) => RequestBody;

/** The budget holds one body of `maxBytes`, or several smaller ones. */
export function bodyBudget(maxBytes: number): BodyBudget {
  let freeBytes = Math.max(maxBytes, minBudgetBytes);
  return (request) => {
    let heldBytes = 0;
    const release = (): void => {
      freeBytes += heldBytes;
      heldBytes = 0;
    };
    const reserve = (bytes: number): "too-large" | "busy" | null => {
      if (bytes <= Math.max(heldBytes, smallBytes) && bytes <= maxBytes) return null;
      release();
      if (bytes > maxBytes) return "too-large";
      if (bytes > freeBytes) return "busy";
      heldBytes = bytes;
      freeBytes -= bytes;
      return null;
    };
    return { read: () => collect(request, reserve), release };
  };
}

/** After a refusal the rest is read and dropped, so that the client gets to read the response. */
function collect<Refused>(
  request: IncomingMessage,
  reserve: (bytes: number) => Refused | null,
): Promise<Buffer | Refused> {
  return new Promise((resolve, reject) => {
    if (request.destroyed) return reject(new Error("the client has gone"));
    const declared = Number(request.headers["content-length"] ?? 0);
    const chunks: Buffer[] = [];
    // With a declared length the body is held once, not as chunks and a copy of them.
    let buffer: Buffer | null = null;
    let size = 0;
    const refuse = (refused: Refused): void => {
      request.off("data", onData).off("end", onEnd).resume();
      chunks.length = 0;
      resolve(refused);
    };
    const onData = (chunk: Buffer): void => {
      if (buffer === null) chunks.push(chunk);
      else chunk.copy(buffer, size);
      size += chunk.length;
      const refused = reserve(size);
      if (refused !== null) refuse(refused);
    };
    const onEnd = (): void => {
      request.off("data", onData);
      resolve(buffer?.subarray(0, size) ?? Buffer.concat(chunks.splice(0)));
      buffer = null;
    };
    request.on("data", onData).once("end", onEnd).on("error", reject);
    const refused = reserve(declared);
    if (refused !== null) refuse(refused);
    else if (declared > smallBytes) buffer = Buffer.alloc(declared);
  });
}
