// Calls jq-wasm, which has neither the host's files nor its environment, and limits its memory and output.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { loadJq } from "jq-wasm";
import type { JqCall } from "../../core/json/run-jq.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { jqLimits, refuseLimit } from "./limits.ts";

/** The part that is used here. Node's types lack it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: { readonly F: Memory } };
};

interface Memory {
  readonly buffer: ArrayBuffer;
}

const mebibyte = 1024 * 1024;

class LimitError extends Error {}

export async function callJq({ input, program, flags }: JqCall): Promise<string | Refusal> {
  const output = Buffer.allocUnsafe(jqLimits.outputMiB * mebibyte);
  let length = 0;
  let errors = "";
  const jq = await loadLimited((fd, bytes) => {
    if (fd !== 1) errors = `${errors}${bytes.subarray(0, 300)}`.slice(0, 300);
    else if (length + bytes.length <= output.length) length += bytes.copy(output, length);
    else throw new LimitError(`prints more than ${jqLimits.outputMiB} MiB`);
  });
  try {
    const { exitCode } = jq.raw(input, program, [...flags, "--"]);
    // The exit code tells only of the last input.
    return exitCode === 0 && errors === "" ? output.toString("utf8", 0, length) : refuseFailed(errors);
  } catch (error) {
    return refuseLimit(error instanceof LimitError ? error.message : "made jq crash");
  }
}

function refuseFailed(errors: string): Refusal {
  const [first = ""] = errors.replace(/^jq: (?:error(?: \(at [^)]*\))?: )?/, "").split("\n");
  const hint = first.includes("parse error")
    ? "jq needs JSON. After get, add `-o json`. To skip a log's other lines, write `jq -R 'fromjson? | …'`."
    : "Check the filter. For a list that may be missing, write []?";
  return refuse("bad-value", `jq failed: ${first.replace(/[.:]$/, "") || "it gave no reason"}.`, hint);
}

/**
 * The library collects output without a limit, and trims it, which drops empty lines and columns. So `write` gets it.
 * In its build, `d` is WASI's fd_write, `k` is emscripten_resize_heap and `F` is the memory.
 */
function loadLimited(write: (fd: number, bytes: Buffer) => void): ReturnType<typeof loadJq> {
  const file = import.meta.url.endsWith(".ts")
    ? createRequire(import.meta.url).resolve("jq-wasm/jq.wasm")
    : new URL("./jq.wasm", import.meta.url);
  const module = new WebAssembly.Module(readFileSync(file));
  return loadJq({
    instantiateWasm({ a: system }, onSuccess) {
      const d = (...[fd, list, count, result]: readonly [number, number, number, number]): number => {
        const memory = Buffer.from(instance.exports.F.buffer);
        let written = 0;
        for (let at = list; at < list + 8 * count; at += 8) {
          const start = memory.readUInt32LE(at);
          const size = memory.readUInt32LE(at + 4);
          write(fd, memory.subarray(start, start + size));
          written += size;
        }
        memory.writeUInt32LE(written, result);
        return 0;
      };
      const k = (bytes: number): boolean => {
        if (bytes >>> 0 > jqLimits.memoryMiB * mebibyte) throw new LimitError("needs too much memory");
        return system.k(bytes);
      };
      const instance = new WebAssembly.Instance(module, { a: { ...system, d, k } });
      onSuccess(instance, module);
    },
  });
}
